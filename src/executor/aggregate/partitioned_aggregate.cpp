#include "executor/aggregate/partitioned_aggregate.h"

#include <numeric>

#include "executor/aggregate/aggregate_input.h"
#include "executor/parallel/pipeline.h"
#include "executor/parallel/run_parts.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

/// Per-thread state of the first phase, which partitions the input.
struct Partitioner final : RowSink {
    Partitioner(const PhysicalAggregate& node, ExecContext& context)
        : input(node, context), partitions(context.temp, 0, context.settings.hash_mem_bytes) {}

    Result<bool> push(Chunk& rows) override {
        keys.encode(input.encoder(), TRY(input.group_values(rows)), rows.size);
        all.resize(rows.size);
        std::iota(all.begin(), all.end(), 0);
        TRY(partitions.add(rows, keys, all));
        return true;
    }

    AggregateInput input;
    Partitions partitions;
    KeyBatch keys;
    Selection all;
};

/// Per-thread state of the second phase, which aggregates partitions.
struct PartitionAggregator {
    PartitionAggregator(const PhysicalAggregate& node, const ExecContext& parent, EvalContext& eval)
        : context{parent.transaction, parent.snapshot, eval, parent.temp, {parent.node.row_ids}} {
        context.settings = parent.settings;
        context.statement.parameters = parent.statement.parameters;
        context.worker.correlations = parent.worker.correlations;
        input.emplace(node, context);
    }

    Status aggregate(std::vector<RowRun> runs, RowSpool& groups) {
        std::unique_ptr<GroupTable> table = input->new_table(1);
        for (const RowRun& rows : runs)
            TRY(push_keyed(rows, input->row_types(), *table, context.eval));
        SpoolTarget target(groups);
        HashUsage usage;
        TRY(input->push_all_groups(std::move(table), target, usage));
        return groups.finish();
    }

    ExecContext context;
    std::optional<AggregateInput> input;
};

/// The runs of each partition, one from each thread that had rows for it.
using PartitionRuns = std::array<std::vector<RowRun>, Partitions::kCount>;

Result<PartitionRuns> partition_rows(const PhysicalAggregate& node, ParallelPipeline& pipeline) {
    std::deque<Partitioner> threads;
    for (const auto& worker : pipeline.workers())
        worker->work = [&own = threads.emplace_back(node, worker->context),
                        worker = worker.get()](std::size_t part) { return worker->run(part, own); };
    TRY(pipeline.run(pipeline.parts(), [](std::size_t) -> Result<bool> { return true; }));
    PartitionRuns rows;
    for (Partitioner& thread : threads)
        for (std::size_t part = 0; RowRun & run : TRY(thread.partitions.finish()))
            if (++part; run.rows > 0) rows[part - 1].push_back(std::move(run));
    return rows;
}

}  // namespace

Result<bool> run_partitioned_aggregate(const PhysicalAggregate& node, ExecContext& context,
                                       PushTarget& target) {
    const Parallelism division{node.division.workers, 0};
    ParallelPipeline pipeline({node.child(), division, node.child()}, context);
    if (!TRY(pipeline.prepare())) return false;
    PartitionRuns rows = TRY(partition_rows(node, pipeline));
    std::vector<std::string> notes = pipeline.report();
    notes.push_back(fmt::format("Partitions: {}", rows.size()));
    if (context.worker.statistics) context.note(node, std::move(notes));

    std::atomic<bool> stop{false};
    WorkerEval eval(context.eval, stop);
    std::deque<PartitionAggregator> threads;
    while (threads.size() < pipeline.workers().size()) threads.emplace_back(node, context, eval);
    // Process a few partitions at a time, which bounds the results buffered for the target.
    const std::size_t wave = 2 * threads.size();
    for (std::size_t first = 0; first < rows.size(); first += wave) {
        std::deque<RowSpool> groups;
        while (groups.size() < std::min(wave, rows.size() - first))
            groups.emplace_back(node.types, context.temp, context.settings.work_mem_bytes);
        TRY(run_parts_on(*context.node.workers, threads.size(), groups.size(), *context.session.use,
                         stop, [&](std::size_t thread, std::size_t part) {
                             return threads[thread].aggregate(std::move(rows[first + part]),
                                                              groups[part]);
                         }));
        for (const RowSpool& spool : groups)
            if (!TRY(spool.read(target, context.eval))) return true;
    }
    return true;
}

}  // namespace aerolith

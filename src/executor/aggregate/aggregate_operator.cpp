#include <numeric>

#include "executor/aggregate/aggregate_input.h"
#include "executor/aggregate/partial_aggregate.h"
#include "executor/keys/key_columns.h"
#include "executor/operator.h"
#include "executor/operators/operators.h"
#include "executor/operators/presorted_batches.h"
#include "executor/parallel/pipeline.h"
#include "executor/parallel/run_parts.h"
#include "executor/spill/row_spool.h"
#include "planner/nodes/aggregate.h"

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

/// Runs an aggregation whose groups do not fit in one hash table on parallel workers. The workers first partition the
/// input by the hash of the group keys, and then each aggregates whole partitions, so no states are combined. Returns
/// false, with nothing pushed, if the input cannot be split.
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

class AggregateOperator final : public Operator {
  public:
    AggregateOperator(const PhysicalAggregate& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          input_(node, context),
          presorted_(make_evaluators(node.presorted, context)),
          context_(context) {}

    Status run(PushTarget& target) override {
        if (node_.division.any() &&
            TRY(node_.is_partitioned ? run_partitioned_aggregate(node_, context_, target)
                                     : run_parallel(target)))
            return {};
        statistics_ = {};
        if (!presorted_.empty()) return aggregate_presorted(target);
        TRY(aggregate_all(target));
        if (context_.worker.statistics && !node_.groups.empty())
            context_.note(node_, {statistics_.describe()});
        return {};
    }

  private:
    /// A table returns its groups in the order of their first rows, and then those that it spilled.
    /// A batch ends as soon as its table is full, so only the last presorted key can spill.
    struct SortedGroups final : PresortedBatches::Consumer {
        SortedGroups(AggregateOperator& op, PushTarget& target) : op(op), target(target) {}
        Status add(Chunk& rows) override {
            if (!table) table = op.input_.new_table(0);
            return op.input_.add(rows, *table, keys);
        }
        Result<bool> finish_batch() override { return op.push_groups(std::move(table), target); }
        bool is_full() const override { return table && table->full(); }

        AggregateOperator& op;
        PushTarget& target;
        std::unique_ptr<GroupTable> table;
        KeyBatch keys;
    };

    Status aggregate_presorted(PushTarget& target) {
        const KeyEncoder encoder(key_columns(node_.presorted));
        SortedGroups groups(*this, target);
        return PresortedBatches(presorted_, encoder, groups, target).run(*child_);
    }

    Status aggregate_all(PushTarget& target) {
        std::unique_ptr<GroupTable> table = input_.new_table(0);
        auto rows = input_.sink_into(*table);
        TRY(child_->run(rows));
        if (node_.groups.empty() && table->size() == 0) table->add_empty_group();
        TRY(push_groups(std::move(table), target));
        return {};
    }

    Result<bool> push_groups(std::unique_ptr<GroupTable> table, PushTarget& target) {
        return input_.push_all_groups(std::move(table), target, statistics_);
    }

    /// Aggregates into one table per worker and combines the tables at the end. If a table overflows, the input is read
    /// again and partitioned. Returns false, with nothing pushed, if the input cannot be split.
    Result<bool> run_parallel(PushTarget& target) {
        struct Partial {
            Partial(const PhysicalAggregate& node, ExecContext& context)
                : input(node, context), table(input.new_table(0)) {}
            /// A remote worker delivers partial aggregates, a local one delivers input rows.
            Status take(ParallelPipeline::Worker& worker, std::size_t part) {
                if (worker.remote) {
                    KeyBatch keys;
                    CallbackSink groups([&](const Chunk& states) {
                        std::vector<Vector> values = states.columns;
                        values.resize(input.group_count());
                        keys.encode(input.encoder(), values, states.size);
                        return table->combine_states(states, keys);
                    });
                    return worker.run(part, groups);
                }
                auto rows = input.sink_into(*table);
                return worker.run(part, rows);
            }
            bool overflows(const ParallelPipeline::Worker& worker) const {
                return worker.remote ? table->full() : table->spilled().rows() > 0;
            }
            AggregateInput input;
            std::unique_ptr<GroupTable> table;
        };
        ParallelPipeline pipeline({node_.child(), node_.division, node_}, context_);
        if (!TRY(pipeline.prepare())) return false;
        std::vector<std::unique_ptr<Partial>> partials;
        std::atomic<bool> overflow{false};
        for (auto& worker : pipeline.workers()) {
            partials.push_back(std::make_unique<Partial>(node_, worker->context));
            worker->work = [&overflow, &partial = *partials.back(),
                            worker = worker.get()](std::size_t part) -> Status {
                TRY(partial.take(*worker, part));
                if (!partial.overflows(*worker)) return {};
                overflow.store(true, std::memory_order_relaxed);
                return Error(
                    SqlState::kInternalError,
                    "hash table of a parallel aggregation worker exceeded its memory limit");
            };
        }
        Status status =
            pipeline.run(pipeline.parts(), [](std::size_t) -> Result<bool> { return true; });
        if (overflow.load(std::memory_order_relaxed)) {
            partials.clear();
            return !node_.groups.empty() && TRY(run_partitioned_aggregate(node_, context_, target));
        }
        TRY(std::move(status));
        std::unique_ptr<GroupTable> all = input_.new_table(0);
        for (std::unique_ptr<Partial>& partial : partials) {
            TRY(all->combine(std::move(partial->table)));
            partial.reset();
        }
        if (node_.groups.empty() && all->size() == 0) all->add_empty_group();
        std::vector<std::string> notes = pipeline.report();
        if (context_.worker.statistics) context_.note(node_, std::move(notes));
        TRY(all->emit(target));
        return true;
    }

    const PhysicalAggregate& node_;
    OperatorPtr child_;
    AggregateInput input_;
    std::vector<EvaluatorPtr> presorted_;
    ExecContext& context_;
    HashUsage statistics_;
};

}  // namespace

OperatorPtr make_aggregate(const PhysicalAggregate& node, ExecContext& context) {
    return std::make_unique<AggregateOperator>(node, context);
}

}  // namespace aerolith

#include "executor/aggregate/group_partitions.h"
#include "executor/keys/key_columns.h"
#include "executor/operator.h"
#include "executor/operators/operators.h"
#include "executor/operators/presorted_batches.h"
#include "executor/parallel/pipeline.h"
#include "planner/nodes/aggregate.h"

namespace aerolith {
namespace {

/// The groups that one worker of a parallel aggregation has met first. They include the frequent ones.
struct WorkerGroups {
    /// More groups would not fit in the CPU cache.
    static constexpr std::size_t kMaxGroups = 12'000;

    WorkerGroups(const PhysicalAggregate& node, ExecContext& context, GroupOverflow& overflow)
        : input(node, context), table(input.new_table(0)) {
        table->divert(node.is_partitioned ? 0 : kMaxGroups, overflow);
    }
    /// A remote worker delivers partial aggregates, a local one delivers input rows.
    Status take(ParallelPipeline::Worker& worker, std::size_t part) {
        CallbackSink sink([&](Chunk& rows) {
            return worker.remote ? input.add_evaluated(rows, GroupInput::kStates, *table, keys)
                                 : input.add(rows, *table, keys);
        });
        return worker.run(part, sink);
    }

    AggregateInput input;
    std::unique_ptr<GroupTable> table;
    KeyBatch keys;
};

class AggregateOperator final : public Operator {
  public:
    AggregateOperator(const PhysicalAggregate& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          input_(node, context),
          presorted_(make_evaluators(node.presorted, context)),
          context_(context) {}

    Status run(PushTarget& target) override {
        if (node_.division.any() && TRY(run_parallel(target))) return {};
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

    /// Returns false, with nothing pushed, if the input cannot be split.
    Result<bool> run_parallel(PushTarget& target) {
        ParallelPipeline pipeline({node_.child(), node_.division, node_}, context_);
        if (!TRY(pipeline.prepare())) return false;
        GroupPartitions shared(node_, input_, context_, pipeline.workers().size());
        std::deque<WorkerGroups> workers;
        std::vector<const GroupTable*> tables;
        for (const auto& worker : pipeline.workers()) {
            WorkerGroups& own = workers.emplace_back(node_, worker->context, shared.add_worker());
            worker->work = [&own, &worker](std::size_t part) { return own.take(*worker, part); };
            tables.push_back(own.table.get());
        }
        TRY(pipeline.run(pipeline.parts(), [](std::size_t) -> Result<bool> { return true; }));
        std::vector<std::string> notes = pipeline.report();
        if (shared.empty())
            TRY(push_combined(tables, target));
        else
            notes.push_back(TRY(shared.emit(tables, target)).describe());
        if (context_.worker.statistics) context_.note(node_, std::move(notes));
        return true;
    }

    Status push_combined(std::span<const GroupTable* const> tables, PushTarget& target) {
        const std::unique_ptr<GroupTable> all = input_.new_table(0);
        for (const GroupTable* table : tables) {
            Selection groups = row_numbers(0, table->size());
            TRY(all->combine(*table, groups, true));
        }
        if (node_.groups.empty() && all->size() == 0) all->add_empty_group();
        TRY(all->emit(target));
        return {};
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

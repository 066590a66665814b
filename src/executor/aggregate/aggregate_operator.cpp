#include "executor/aggregate/partial_aggregate.h"
#include "executor/aggregate/partitioned_aggregate.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/operators/presorted_batches.h"
#include "executor/parallel/pipeline.h"

namespace aerolith {
namespace {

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

#include "executor/joins/hash_join.h"
#include "executor/distributed/partition_source.h"
#include "executor/joins/hash_join_probe.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

std::string describe_hash(std::size_t buckets, std::size_t batches, std::size_t kilobytes,
                          std::size_t planned = 1) {
    const std::string originally =
        batches > planned ? fmt::format(" (originally {})", planned) : std::string();
    return fmt::format("Buckets: {}  Batches: {}{}  Memory Usage: {}kB", buckets, batches,
                       originally, kilobytes);
}

bool filters_left_side(const PhysicalHashJoin& join) {
    return !join.left_first && (join.join == JoinKind::kInner || join.join == JoinKind::kSemi ||
                                join.join == JoinKind::kRight);
}

/// Hybrid hash join: builds a hash table of the right side and probes it with the left. If the right side does not fit,
/// both sides are partitioned by key hash, recursively if necessary. A partition that cannot be split (a single key) is
/// joined one tableful at a time, rereading the left partition for each.
class HashJoinOperator final : public Operator {
  public:
    HashJoinOperator(const PhysicalHashJoin& node, ExecContext& context)
        : plan_(node, context),
          left_(make_operator_tree(node.child(0), context)),
          right_(make_operator_tree(node.child(1), context)),
          left_keys_(make_evaluators(node.left_keys, context)),
          right_keys_(make_evaluators(node.right_keys, context)),
          encoder_(key_columns(node.key_types)),
          context_(context) {}

    Status run(PushTarget& target) override {
        if (context_.worker.scope && context_.worker.scope->joins.contains(&plan_.node))
            return probe_shared(*context_.worker.scope->joins.at(&plan_.node), target);
        if (context_.worker.scope && context_.worker.scope->source == &plan_.node)
            return join_partition(*context_.worker.scope->partitions, target);
        statistics_ = {};
        TRY(plan_.node.left_first ? join_left_first(target) : join_all(*left_, target));
        if (context_.worker.statistics) {
            context_.note(plan_.node, {describe_hash(statistics_.buckets, statistics_.batches,
                                                     statistics_.kilobytes)});
        }
        return {};
    }

  private:
    /// One input of a join: the child operator or a spilled partition.
    using Source = std::function<Result<bool>(KeyedTarget&)>;

    /// In a parallel worker: probes the shared table, which is already built.
    Status probe_shared(SharedHashJoin& shared, PushTarget& target) {
        if (shared.rows() == 0 && !plan_.keeps_left()) return {};
        if (const std::optional<std::size_t> part =
                shared.partition_of(context_.worker.partition)) {
            TRY(join_part(shared.left_runs(*part), shared.right_runs()[*part], shared.rows(), 0,
                          target));
            return {};
        }
        HashJoinProbe probe(plan_, shared.table(), target);
        KeyingTarget keyed(left_keys_, encoder_, context_.eval, probe);
        if (shared.spilled() == 0) return left_->run(keyed);
        Partitions waiting(context_.temp, 0, context_.settings.hash_mem_bytes);
        probe.divide(shared.resident(), shared.right_runs(), waiting);
        TRY(left_->run(keyed));
        shared.set_left_runs(context_.worker.partition, TRY(waiting.finish()));
        return {};
    }

    /// In a parallel worker: joins one partition of the already partitioned inputs.
    Status join_partition(PartitionSource& partitions, PushTarget& target) {
        const std::vector<RowRun> right =
            TRY(partitions.take(1, context_.worker.partition, context_));
        if (right.empty() && !plan_.keeps_left()) return {};
        const std::vector<RowRun> left =
            TRY(partitions.take(0, context_.worker.partition, context_));
        TRY(join(stored(left, 0), stored(right, 1), 1, target));
        if (context_.worker.statistics) {
            context_.note(plan_.node, {describe_hash(statistics_.buckets,
                                                     Partitions::kCount + statistics_.batches - 1,
                                                     statistics_.kilobytes, Partitions::kCount)});
        }
        return {};
    }

    Source stored(const std::vector<RowRun>& runs, std::size_t side) {
        return [this, &runs, side](KeyedTarget& to) -> Result<bool> {
            for (const RowRun& run : runs) {
                if (!TRY(push_keyed(run, plan_.node.child(side).types, to, context_.eval)))
                    return false;
            }
            return true;
        };
    }

    /// The rows of the left side, read before the join begins.
    struct KeptSide final : RowSink, Operator {
        KeptSide(const PhysicalHashJoin& join, ExecContext& context)
            : rows(join.child(0).types, context.temp, context.settings.work_mem_bytes),
              filters(join, 0, context),
              eval(context.eval) {}
        Result<bool> push(Chunk& chunk) override {
            filters.add(chunk);
            TRY(rows.add(chunk));
            return true;
        }
        Status run(PushTarget& target) override {
            TRY(rows.read(target, eval));
            return {};
        }
        RowSpool rows;
        JoinFilters filters;
        EvalContext& eval;
    };

    Status join_left_first(PushTarget& target) {
        KeptSide kept(plan_.node, context_);
        TRY(left_->run(kept));
        TRY(kept.rows.finish());
        kept.filters.publish();
        return kept.rows.rows() == 0 ? Status() : join_all(kept, target);
    }

    Status join_all(Operator& left_side, PushTarget& target) {
        Source right = [&](KeyedTarget& to) -> Result<bool> {
            KeyingTarget keyed(right_keys_, encoder_, context_.eval, to);
            TRY(right_->run(keyed));
            return true;
        };
        Source left = [&](KeyedTarget& to) -> Result<bool> {
            KeyingTarget keyed(left_keys_, encoder_, context_.eval, to);
            TRY(left_side.run(keyed));
            return true;
        };
        TRY(join(left, right, 0, target));
        return {};
    }

    /// Returns false if the target needs no more rows.
    Result<bool> join(const Source& left, const Source& right, int level, PushTarget& target) {
        HashJoinBuild build(plan_.node, level, plan_.keeps_right(), context_);
        if (level == 0 && filters_left_side(plan_.node)) build.filter_left_side();
        TRY(right(build));
        std::uint64_t right_rows = build.rows();
        if (right_rows == 0 && !plan_.keeps_left()) return true;
        TRY(build.finish());
        std::vector<RowRun> right_parts = TRY(build.spilled().finish());
        count(build);
        Partitions waiting(context_.temp, level, context_.settings.hash_mem_bytes);
        HashJoinProbe probe(plan_, build.table(), target);
        bool divided = build.resident() < Partitions::kCount;
        if (divided) probe.divide(build.resident(), right_parts, waiting);
        TRY(left(probe));
        if (probe.stopped()) return false;
        if (plan_.keeps_right() && !TRY(emit_unmatched_right(plan_, build.table(), target)))
            return false;
        if (!divided) return true;
        build.release_table();
        std::vector<RowRun> left_parts = TRY(waiting.finish());
        for (std::size_t part = build.resident(); part < Partitions::kCount; ++part) {
            if (!TRY(join_part({std::move(left_parts[part])}, std::move(right_parts[part]),
                               right_rows, level, target)))
                return false;
        }
        return true;
    }

    Result<bool> join_part(std::vector<RowRun> left, RowRun right, std::uint64_t of_rows, int level,
                           PushTarget& target) {
        std::erase_if(left, [](const RowRun& run) { return run.rows == 0; });
        if (right.rows == 0 || (left.empty() && !plan_.keeps_right())) return true;
        const Source left_source = stored(left, 0);
        if (!worth_repartitioning(right.rows, of_rows, level))
            return join_in_passes(left_source, right, target);
        Source right_source = [&](KeyedTarget& to) {
            return push_keyed(right, plan_.node.child(1).types, to, context_.eval);
        };
        return join(left_source, right_source, level + 1, target);
    }

    /// Block nested loop for keys that hashing cannot split: joins each tableful of the right side with the whole left
    /// side.
    Result<bool> join_in_passes(const Source& left, const RowRun& right, PushTarget& target) {
        RowReader reader(right, keyed_types(plan_.node.child(1).types));
        std::vector<bool> found;
        for (;;) {
            HashJoinTable table(plan_.node, context_);
            TRY(fill(table, reader));
            if (table.size() == 0) break;
            TRY(table.seal());
            HashJoinProbe probe(plan_, table, target);
            probe.remember(found);
            TRY(left(probe));
            if (probe.stopped()) return false;
            if (plan_.keeps_right() && !TRY(emit_unmatched_right(plan_, table, target)))
                return false;
        }
        if (!plan_.left_decided()) return true;
        Decide decide(plan_, found, target);
        return left(decide);
    }

    Status fill(HashJoinTable& table, RowReader& reader) {
        MemoryBudget budget(context_.settings.hash_mem_bytes);
        while (!budget.exceeded(table.bytes()) || table.size() == 0) {
            TRY(context_.eval.check_interrupts());
            Chunk rows;
            TRY(reader.next(rows));
            if (rows.size == 0) break;
            KeyBatch keys;
            keys.assign(rows.columns.back(), rows.size);
            rows.columns.pop_back();
            table.add(rows, keys, row_numbers(0, rows.size));
        }
        return {};
    }

    /// Emits left rows according to whether any pass matched them.
    struct Decide final : KeyedTarget {
        Decide(const HashJoinPlan& plan, const std::vector<bool>& found, PushTarget& to)
            : plan(plan), found(found), target(to) {}
        Result<bool> push(Chunk& rows, const KeyBatch&) override {
            auto chosen = std::make_shared<Selection>();
            for (std::uint32_t row = 0; row < rows.size; ++row) {
                if (found[at + row] == (plan.node.join == JoinKind::kSemi)) chosen->push_back(row);
            }
            at += rows.size;
            if (chosen->empty()) return true;
            rows.select(chosen);
            if (!plan.left_rows_only()) append_null_columns(plan.node.child(1).types, rows);
            return target.push(rows);
        }
        const HashJoinPlan& plan;
        const std::vector<bool>& found;
        PushTarget& target;
        std::size_t at = 0;
    };

    /// For EXPLAIN ANALYZE, as PostgreSQL counts: a batch is what is in memory at once.
    struct Statistics {
        std::size_t buckets = 0, batches = 1, kilobytes = 0;
    };
    void count(HashJoinBuild& build) {
        statistics_.buckets = std::max(statistics_.buckets, build.table().bucket_count());
        statistics_.kilobytes = std::max(statistics_.kilobytes, build.budget().peak_kilobytes());
        statistics_.batches += Partitions::kCount - build.resident();
    }

    HashJoinPlan plan_;
    OperatorPtr left_, right_;
    std::vector<EvaluatorPtr> left_keys_, right_keys_;
    KeyEncoder encoder_;
    ExecContext& context_;
    Statistics statistics_;
};

}  // namespace

Result<std::unique_ptr<SharedHashJoin>> SharedHashJoin::build(const PhysicalHashJoin& node,
                                                              ExecContext& context,
                                                              const PartRunner& run) {
    OperatorPtr right = make_operator_tree(node.child(1), context);
    std::vector<EvaluatorPtr> keys = make_evaluators(node.right_keys, context);
    KeyEncoder encoder(key_columns(node.key_types));
    auto shared = std::make_unique<SharedHashJoin>(node, context);
    HashJoinBuild& build = shared->build_;
    KeyingTarget keyed(keys, encoder, context.eval, build);
    if (filters_left_side(node)) build.filter_left_side();
    TRY(right->run(keyed));
    TRY(build.finish(run));
    shared->right_runs_ = TRY(build.spilled().finish());
    if (context.worker.statistics) {
        context.note(node, {describe_hash(build.table().bucket_count(), 1 + shared->spilled(),
                                          build.budget().peak_kilobytes())});
    }
    return shared;
}

void SharedHashJoin::set_left_runs(std::size_t unit, std::vector<RowRun> runs) {
    const std::lock_guard lock(mutex_);
    left_runs_[unit] = std::move(runs);
}

std::vector<RowRun> SharedHashJoin::left_runs(std::size_t partition) {
    const std::lock_guard lock(mutex_);
    std::vector<RowRun> all;
    for (const auto& [unit, runs] : left_runs_) all.push_back(runs[partition]);
    return all;
}

OperatorPtr make_hash_join(const PhysicalHashJoin& node, ExecContext& context) {
    return std::make_unique<HashJoinOperator>(node, context);
}

}  // namespace aerolith

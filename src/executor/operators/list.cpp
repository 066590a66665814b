#include <chrono>

#include "executor/distributed/rows_codec.h"
#include "executor/graphs/graph_search.h"
#include "executor/operator.h"
#include "executor/operators/correlated_loop.h"
#include "executor/operators/operators.h"
#include "planner/nodes/shipped_rows.h"
#include "planner/physical/row_search.h"

namespace aerolith {
namespace {

/// Produces the build-side rows of a hash join that the coordinator sent along with a plan fragment.
class ShippedRows final : public Operator {
  public:
    ShippedRows(const PhysicalShippedRows& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        if (!context_.statement.shipped || node_.number >= context_.statement.shipped->size())
            return Error(SqlState::kProtocolViolation,
                         "plan fragment from another node is missing its input rows");
        return push_chunks((*context_.statement.shipped)[node_.number], node_.types, target);
    }

  private:
    const PhysicalShippedRows& node_;
    ExecContext& context_;
};

template <class Node>
const Node& as(const PhysicalNode& node) {
    return static_cast<const Node&>(node);
}

OperatorPtr make_plain(const PhysicalNode& node, ExecContext& context) {
    const bool changes = node.kind == PlanKind::kInsert || node.kind == PlanKind::kUpdate ||
                         node.kind == PlanKind::kDelete || node.kind == PlanKind::kMerge;
    if (changes && as<PhysicalModify>(node).table->kind == RelationKind::kView)
        return make_instead_of(as<PhysicalModify>(node), context);
    if (changes && node.kind != PlanKind::kInsert && as<PhysicalModify>(node).foreign)
        return make_foreign_change(as<PhysicalModify>(node), context);
    switch (node.kind) {
        case PlanKind::kEmpty:
            return make_empty(as<PhysicalEmpty>(node), context);
        case PlanKind::kScan:
            return as<PhysicalScan>(node).gate ? make_gated_scan(as<PhysicalScan>(node), context)
                                               : make_scan(as<PhysicalScan>(node), context);
        case PlanKind::kVirtualScan:
            return make_virtual_scan(as<PhysicalVirtualScan>(node), context);
        case PlanKind::kValues:
            return as<PhysicalValues>(node).past
                       ? make_past_query(as<PhysicalValues>(node), context)
                       : make_values(as<PhysicalValues>(node), context);
        case PlanKind::kSetFunction:
        case PlanKind::kProjectSet:
            return make_set_function(as<PhysicalSetFunction>(node), context);
        case PlanKind::kProject:
            return make_project(as<PhysicalProject>(node), context);
        case PlanKind::kFilter:
            return make_filter(as<PhysicalFilter>(node), context);
        case PlanKind::kNestedLoopJoin:
            return make_nested_loop_join(as<PhysicalNestedLoopJoin>(node), context);
        case PlanKind::kHashJoin:
            return make_hash_join(as<PhysicalHashJoin>(node), context);
        case PlanKind::kMergeJoin:
            return make_merge_join(as<PhysicalMergeJoin>(node), context);
        case PlanKind::kAggregate:
            return make_aggregate(as<PhysicalAggregate>(node), context);
        case PlanKind::kSort:
            if (as<PhysicalSort>(node).is_input_relaxed)
                return make_approximate_sort(as<PhysicalSort>(node), context);
            return as<PhysicalSort>(node).presorted_keys > 0
                       ? make_incremental_sort(as<PhysicalSort>(node), context)
                       : make_sort(as<PhysicalSort>(node), context);
        case PlanKind::kLimit:
            return make_limit(as<PhysicalLimit>(node), context);
        case PlanKind::kDistinct:
            return make_distinct(as<PhysicalDistinct>(node), context);
        case PlanKind::kSetOperation:
            return make_set_operation(as<PhysicalSetOperation>(node), context);
        case PlanKind::kCte:
            return make_cte(as<PhysicalCte>(node), context);
        case PlanKind::kCteScan:
            return make_cte_scan(as<PhysicalCteScan>(node), context);
        case PlanKind::kRecursive:
            return make_recursive(as<PhysicalRecursive>(node), context);
        case PlanKind::kGraphSearch:
            return make_graph_search(as<PhysicalGraphSearch>(node), context);
        case PlanKind::kWindow:
            return make_window(as<PhysicalWindow>(node), context);
        case PlanKind::kLockRows:
            return make_lock_rows(as<PhysicalLockRows>(node), context);
        case PlanKind::kInsert:
            return make_insert(as<PhysicalInsert>(node), context);
        case PlanKind::kUpdate:
            return make_update(as<PhysicalUpdate>(node), context);
        case PlanKind::kDelete:
            return make_delete(as<PhysicalDelete>(node), context);
        case PlanKind::kMerge:
            return make_merge(as<PhysicalMerge>(node), context);
        case PlanKind::kCommands:
            return make_commands(as<PhysicalCommands>(node), context);
        case PlanKind::kGather:
            return make_gather(as<PhysicalGather>(node), context);
        case PlanKind::kExchange:  // a no-op outside a partitioned join
            return make_operator_tree(node.child(), context);
        case PlanKind::kShippedRows:
            return std::make_unique<ShippedRows>(as<PhysicalShippedRows>(node), context);
    }
    UNREACHABLE();
}

/// Returns whether the node's own operator has no effects, and passes the batcher to all of its reads.
bool can_dry_run(const PhysicalNode& node) {
    using enum PlanKind;
    constexpr PlanKind kOperators[] = {
        kEmpty,     kSetFunction, kProjectSet, kProject, kFilter,   kNestedLoopJoin, kHashJoin,
        kMergeJoin, kAggregate,   kSort,       kLimit,   kDistinct, kSetOperation,   kCte,
        kCteScan,   kRecursive,   kWindow,     kGather,  kExchange};
    if (node.kind == kValues)
        return !as<PhysicalValues>(node).past && !as<PhysicalValues>(node).from_copy;
    if (node.kind != kScan) return std::ranges::count(kOperators, node.kind) > 0;
    const auto& scan = as<PhysicalScan>(node);
    return !(scan.search && scan.search->ranked) && !scan.nearest_index;
}

class DryRunEnd final : public Operator {
  public:
    Status run(PushTarget&) override { return not_in_dry_run(); }
};

std::int64_t nanoseconds_now() {
    return std::chrono::steady_clock::now().time_since_epoch().count();
}

std::size_t skip_and_count(PushTarget& target, std::size_t rows, PlanNodeStatistics& statistics) {
    const std::size_t skipped = target.skip(rows);
    statistics.rows += skipped;
    return skipped;
}

/// Counts rows and time of an operator for EXPLAIN ANALYZE. Time inside the target belongs to the
/// parent.
class MeasuredOperator final : public Operator {
  public:
    MeasuredOperator(OperatorPtr inner, PlanNodeStatistics& statistics)
        : inner_(std::move(inner)), statistics_(statistics) {}

    Status run(PushTarget& target) override {
        const std::int64_t start = nanoseconds_now();
        std::int64_t spent_above = 0;
        RowForRowTarget counter(
            target,
            [&](Chunk& chunk) {
                const std::int64_t before = nanoseconds_now();
                if (statistics_.rows == 0)
                    statistics_.first_row_nanoseconds = before - start - spent_above;
                statistics_.rows += chunk.size;
                Result<bool> more = target.push(chunk);
                spent_above += nanoseconds_now() - before;
                return more;
            },
            [&](std::size_t rows) { return skip_and_count(target, rows, statistics_); });
        Status status = inner_->run(counter);
        statistics_.nanoseconds += nanoseconds_now() - start - spent_above;
        ++statistics_.loops;
        return status;
    }

  private:
    OperatorPtr inner_;
    PlanNodeStatistics& statistics_;
};

class CountedOperator final : public Operator {
  public:
    CountedOperator(OperatorPtr inner, PlanNodeStatistics& statistics)
        : inner_(std::move(inner)), statistics_(statistics) {}

    Status run(PushTarget& target) override {
        ++statistics_.loops;
        RowForRowTarget counter(
            target,
            [&](Chunk& chunk) {
                statistics_.rows += chunk.size;
                return target.push(chunk);
            },
            [&](std::size_t rows) { return skip_and_count(target, rows, statistics_); });
        return inner_->run(counter);
    }

  private:
    OperatorPtr inner_;
    PlanNodeStatistics& statistics_;
};

}  // namespace

OperatorPtr make_operator_tree(const PhysicalNode& node, ExecContext& context) {
    if (context.is_dry_run() && !can_dry_run(node)) [[unlikely]] {
        if (node.kind == PlanKind::kLockRows) return make_operator_tree(node.child(), context);
        return std::make_unique<DryRunEnd>();
    }
    const auto make_local = [&]() -> OperatorPtr {
        OperatorPtr plain = make_plain(node, context);
        if (!context.worker.statistics) return plain;
        if (context.worker.only_counts_rows)
            return std::make_unique<CountedOperator>(std::move(plain),
                                                     (*context.worker.statistics)[&node]);
        return std::make_unique<MeasuredOperator>(std::move(plain),
                                                  (*context.worker.statistics)[&node]);
    };
    if (node.kind == PlanKind::kScan && as<PhysicalScan>(node).is_pushed_down_alone &&
        !context.worker.scope && !context.is_dry_run())
        return make_pushed_down_scan(as<PhysicalScan>(node), make_local, context);
    return make_local();
}

}  // namespace aerolith

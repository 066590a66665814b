#include "planner/physical/parallel.h"

#include <charconv>
#include <cmath>

#include "planner/hints/plan_hints.h"
#include "planner/logical/graph_search.h"
#include "planner/logical/operator_order.h"
#include "planner/physical/division.h"
#include "planner/physical/parallel_safety.h"
#include "planner/physical/partition.h"
#include "planner/physical/remote_rows.h"
#include "planner/physical/row_search.h"
#include "types/large_value.h"

namespace aerolith {
namespace {

/// With `by_groups`, one thread gets all rows of a group, so DISTINCT aggregates are allowed.
bool can_divide(const PhysicalAggregate& node, bool by_groups) {
    return node.presorted.empty() && all_parallel_safe(node.groups) &&
           std::ranges::all_of(node.aggregates, [&](const ExprPtr& expr) {
               const auto& call = expr->get<AggregateCall>();
               return call.function->spec->combine && (by_groups || !call.distinct) &&
                      call.order.empty() && !may_compare_user_bounds(*expr) &&
                      all_parallel_safe(expr->children) &&
                      (!call.filter || is_parallel_safe(*call.filter));
           });
}

/// Returns the settings for the right side of a join. parallel_tuple_cost is the cost of passing a row to the client,
/// whereas a hash table takes whole chunks, and only the rows that the keys of its left side admit.
ParallelSettings for_build_side(const PhysicalHashJoin& join, ParallelSettings settings) {
    constexpr double kChunkRowCost = 0.01;
    settings.row_cost = std::min(settings.row_cost, kChunkRowCost * join.right_fraction);
    return settings;
}

/// Unless a join is partitioned or colocated, one thread builds its right side, which may contain a parallel plan.
void enter_builds(PhysicalNode& pipeline, const ParallelSettings& settings) {
    if (pipeline.kind == PlanKind::kHashJoin) {
        const auto& join = static_cast<const PhysicalHashJoin&>(pipeline);
        if (join.is_partitioned() || join.is_colocated)
            enter_builds(*pipeline.children[1], settings);
        else
            add_parallelism(pipeline.children[1], for_build_side(join, settings));
    }
    if (!pipeline.children.empty()) enter_builds(*pipeline.children[0], settings);
}

/// `fragment` is the plan that other nodes would run: the pipeline or the node on top of it.
Parallelism divide(PhysicalNode& pipeline, const Exchange& exchange, const PhysicalNode& fragment,
                   const ParallelSettings& settings) {
    if (settings.may_run_ahead) partition_joins(pipeline, settings.eval);
    const Parallelism division = best_parallelism(exchange, fragment, settings);
    if (!division.any()) unpartition_joins(pipeline);
    const double gain = push_down_source(pipeline, settings);
    if (gain == 0 || division.nodes > 0 || division.is_pushed_down ||
        (settings.hints && settings.hints->has(Hint::Kind::kParallel)))
        return division;
    // Local threads would fetch whole rows.
    if (gain <= pipeline.cost - parallel_cost(exchange, division, settings)) return division;
    unpartition_joins(pipeline);
    return {};
}

/// Fewer groups would leave the partitions uneven.
constexpr double kMinPartitionedGroups = 1000;

/// Other nodes cannot help, because they would send all rows.
void divide_by_groups(PhysicalAggregate& node, const ParallelSettings& settings) {
    node.division = divide(*node.children[0], {node.child(), 0, node.child().rows}, node, settings);
    node.division = {node.division.workers, 0};
    node.is_partitioned = node.division.any();
    if (!node.is_partitioned) unpartition_joins(*node.children[0]);
}

/// Returns whether the aggregation runs in parallel.
bool divide_aggregate(PhysicalAggregate& node, const ParallelSettings& settings) {
    if (can_divide(node, false))
        node.division = divide(*node.children[0], {node.child(), 0, node.rows}, node, settings);
    else if (can_divide(node, true) && node.rows >= kMinPartitionedGroups)
        divide_by_groups(node, settings);
    if (node.division.any()) enter_builds(*node.children[0], settings);
    return node.division.any();
}

/// Replaces a hashed DISTINCT over whole rows by a GROUP BY, if that runs in parallel. Returns whether it has.
bool divide_distinct(PhysicalPtr& node, const ParallelSettings& settings) {
    const auto& distinct = static_cast<const PhysicalDistinct&>(*node);
    // An aggregation returns no row before it has read all.
    if (distinct.sorted || settings.is_below_limit || !settings.may_push_down ||
        !node->child().pipeline_source() || distinct.keys.size() != node->types.size())
        return false;
    for (std::size_t slot = 0; const ExprPtr& key : distinct.keys)
        if (key->kind != ExprKind::kSlot || key->column() != slot++) return false;
    auto grouped = std::make_unique<PhysicalAggregate>();
    grouped->groups = clone_all(distinct.keys);
    grouped->columns = node->columns;
    grouped->rows = node->rows;
    PhysicalPtr aggregate = finish(std::move(grouped), std::move(node->children[0]));
    if (!divide_aggregate(static_cast<PhysicalAggregate&>(*aggregate), settings)) {
        node->children[0] = std::move(aggregate->children[0]);
        return false;
    }
    node = std::move(aggregate);
    return true;
}

/// Returns the number of rows that the node takes from its child, or 0 if that is not known.
std::uint64_t row_bound(const PhysicalLimit& node) {
    const auto count = [](const ExprPtr& expr) {
        return expr->is_constant() && !expr->value().is_null() ? expr->value().as<std::int64_t>()
                                                               : -1;
    };
    const std::int64_t limit = node.limit ? count(node.limit) : -1;
    const std::int64_t offset = node.offset ? count(node.offset) : 0;
    if (node.with_ties || limit <= 0 || offset < 0) return 0;
    return static_cast<std::uint64_t>(limit) + static_cast<std::uint64_t>(offset);
}

/// `bound` is the number of rows that the parent needs, or 0 for all.
void add_gather(PhysicalPtr& node, const ParallelSettings& settings, std::uint64_t bound = 0) {
    const double rows = bound > 0 ? std::min(node->rows, static_cast<double>(bound)) : node->rows;
    // Even a limit above the estimate must not let threads run ahead.
    const double share = bound > 0 ? std::min(0.99, rows / node->rows) : 1;
    const Exchange exchange{*node, rows, rows, share};
    const Parallelism division = bound > 0 ? best_parallelism(exchange, *node, settings)
                                           : divide(*node, exchange, *node, settings);
    if (!division.any()) return;
    auto gather = std::make_unique<PhysicalGather>();
    gather->row_bound = bound;
    gather->division = division;
    gather->startup_cost = parallelism_setup_cost(division, settings);
    gather->cost = parallel_cost(exchange, division, settings);
    node = finish(std::move(gather), std::move(node));
}

/// Returns whether the scan can return a large value that its conditions do not read.
bool returns_other_large_values(const PhysicalScan& scan) {
    std::vector<Type> others = scan.types;
    for (const ExprPtr& condition : scan.filter)
        walk(*condition, [&](const Expr& expr) {
            if (expr.kind == ExprKind::kSlot) others[expr.column()] = {type_oid::kBool};
        });
    return std::ranges::any_of(others, may_be_large);
}

/// Pushes a remote scan down with its leading conditions, if only the session can evaluate the next one. The rest moves
/// to a filter above, in the same order, which row security relies on.
void push_down_leading_conditions(PhysicalPtr& node, const ParallelSettings& settings) {
    auto& scan = static_cast<PhysicalScan&>(*node);
    const auto first = std::ranges::find_if_not(scan.filter, [](const ExprPtr& each) {
        return can_filter_in_parallel({&each, 1});
    });
    // A scan loads large values only for the rows that pass all of its conditions.
    if (first == scan.filter.end() || !settings.may_run_ahead || scan.search || scan.index ||
        scan.expected_rows > 0 || settings.is_below_limit || !scan.unread.empty() ||
        remote_row_fraction(scan, settings.eval) == 0 || returns_other_large_values(scan))
        return;
    auto filter = std::make_unique<PhysicalFilter>();
    std::move(first, scan.filter.end(), std::back_inserter(filter->conditions));
    scan.filter.erase(first, scan.filter.end());
    filter->rows = std::exchange(scan.rows, scan.scanned_rows);
    // A statement that calls a routine gets no worker threads.
    ParallelSettings only_pushdown = settings;
    only_pushdown.may_run_ahead = false;
    add_gather(node, only_pushdown);
    if (node->kind == PlanKind::kGather) {
        node = finish(std::move(filter), std::move(node));
        return;
    }
    std::ranges::move(filter->conditions, std::back_inserter(scan.filter));
    scan.rows = filter->rows;
}

bool begins_pipeline(const PhysicalNode& node) {
    return node.kind == PlanKind::kScan || node.kind == PlanKind::kProject ||
           node.kind == PlanKind::kFilter || node.kind == PlanKind::kProjectSet ||
           node.kind == PlanKind::kHashJoin || node.kind == PlanKind::kMergeJoin;
}

}  // namespace

void add_parallelism(PhysicalPtr& node, const ParallelSettings& settings) {
    if (node->kind == PlanKind::kAggregate &&
        divide_aggregate(static_cast<PhysicalAggregate&>(*node), settings))
        return;
    if (node->kind == PlanKind::kDistinct && divide_distinct(node, settings)) return;
    if (node->kind == PlanKind::kSort) {
        auto& sort = static_cast<PhysicalSort&>(*node);
        bool free = std::ranges::all_of(
            sort.keys, [](const SortKey& key) { return is_parallel_safe(*key.expr); });
        if (free && sort.presorted_keys == 0) {
            const Exchange exchange{node->child(), sort.limit ? 0 : node->rows,
                                    sort.limit ? node->rows : node->child().rows};
            sort.division = divide(*node->children[0], exchange, *node, settings);
        }
        if (sort.division.any()) return enter_builds(*node->children[0], settings);
    }
    if (node->kind == PlanKind::kScan && !node->pipeline_source())
        return push_down_leading_conditions(node, settings);
    if (begins_pipeline(*node)) {
        PhysicalNode& pipeline = *node;
        add_gather(node, settings);
        // The scan of a change can keep references to large values, which only a bare scan returns from other nodes.
        if (node->kind == PlanKind::kProject && !settings.may_run_ahead)
            return add_parallelism(node->children[0], settings);
        if (pipeline.pipeline_source()) return enter_builds(pipeline, settings);
    }
    // Do not parallelize below a LIMIT, which stops early, or in recursion and the right side of a correlated loop,
    // which run many times.
    if (node->kind == PlanKind::kLimit && node->child().pipeline_source()) {
        if (const std::uint64_t bound = row_bound(static_cast<PhysicalLimit&>(*node)))
            add_gather(node->children[0], settings, bound);
        return;
    }
    if (node->kind == PlanKind::kRecursive) return;
    // A queue takes its first unlocked rows, however many match.
    if (node->kind == PlanKind::kLimit && node->child().kind == PlanKind::kLockRows) return;
    bool correlated = node->kind == PlanKind::kNestedLoopJoin &&
                      !static_cast<PhysicalNestedLoopJoin&>(*node).correlations.empty();
    const auto* merged = node->kind == PlanKind::kSetOperation
                             ? &static_cast<PhysicalSetOperation&>(*node).first_rows
                             : nullptr;
    ParallelSettings below = settings;
    if (node->kind == PlanKind::kSort || node->kind == PlanKind::kAggregate)
        below.is_below_limit = false;
    if (node->kind == PlanKind::kLimit) below.is_below_limit = true;
    for (std::size_t i = 0; i < node->children.size(); ++i) {
        if (merged && !merged->empty() && (*merged)[i] != UINT64_MAX) continue;
        if (node->kind == PlanKind::kGraphSearch && GraphSearchRules::is_lookup(i)) continue;
        if (i == 1 && node->kind == PlanKind::kHashJoin)
            add_parallelism(node->children[i],
                            for_build_side(static_cast<PhysicalHashJoin&>(*node), below));
        else if (i != 1 || !correlated)
            add_parallelism(node->children[i], below);
    }
}

}  // namespace aerolith

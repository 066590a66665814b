#include "planner/physical/parallel.h"

#include <charconv>
#include <cmath>

#include "planner/logical/operator_order.h"
#include "planner/physical/division.h"
#include "planner/physical/parallel_safety.h"
#include "planner/physical/partition.h"
#include "planner/physical/row_search.h"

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

/// Unless a join is partitioned or colocated, one thread builds its right side, which may contain a parallel plan.
void enter_builds(PhysicalNode& pipeline, const ParallelSettings& settings) {
    if (pipeline.kind == PlanKind::kHashJoin) {
        const auto& join = static_cast<const PhysicalHashJoin&>(pipeline);
        if (join.is_partitioned() || join.is_colocated)
            enter_builds(*pipeline.children[1], settings);
        else
            add_parallelism(pipeline.children[1], settings);
    }
    if (!pipeline.children.empty()) enter_builds(*pipeline.children[0], settings);
}

/// `fragment` is the plan that other nodes would run: the pipeline or the node on top of it.
Parallelism divide(PhysicalNode& pipeline, const Exchange& exchange, const PhysicalNode& fragment,
                   const ParallelSettings& settings) {
    partition_joins(pipeline, settings.eval);
    const Parallelism division = best_parallelism(exchange, fragment, settings);
    if (!division.any()) unpartition_joins(pipeline);
    return division;
}

/// Fewer groups would leave the partitions uneven.
constexpr double kMinPartitionedGroups = 1000;

/// Partitions are temporary files, so other nodes cannot help.
void divide_by_groups(PhysicalAggregate& node, const ParallelSettings& settings) {
    node.division = divide(*node.children[0], {node.child(), 0, node.child().rows}, node, settings);
    node.division.nodes = 0;
    node.is_partitioned = node.division.any();
    if (!node.is_partitioned) unpartition_joins(*node.children[0]);
}

void add_gather(PhysicalPtr& node, const ParallelSettings& settings) {
    const Exchange exchange{*node, node->rows, node->rows};
    const Parallelism division = divide(*node, exchange, *node, settings);
    if (!division.any()) return;
    auto gather = std::make_unique<PhysicalGather>();
    gather->division = division;
    gather->startup_cost = parallelism_setup_cost(division, settings);
    gather->cost = parallel_cost(exchange, division, settings);
    node = finish(std::move(gather), std::move(node));
}

bool begins_pipeline(const PhysicalNode& node) {
    return node.kind == PlanKind::kScan || node.kind == PlanKind::kProject ||
           node.kind == PlanKind::kFilter || node.kind == PlanKind::kProjectSet ||
           node.kind == PlanKind::kHashJoin || node.kind == PlanKind::kMergeJoin;
}

}  // namespace

void add_parallelism(PhysicalPtr& node, const ParallelSettings& settings) {
    if (node->kind == PlanKind::kAggregate) {
        auto& aggregate = static_cast<PhysicalAggregate&>(*node);
        if (can_divide(aggregate, false) && fits_hash(node->rows, node->types, settings.eval))
            aggregate.division = divide(*node->children[0], {node->child(), node->rows, node->rows},
                                        *node, settings);
        else if (can_divide(aggregate, true) && node->rows >= kMinPartitionedGroups)
            divide_by_groups(aggregate, settings);
        if (aggregate.division.any()) return enter_builds(*node->children[0], settings);
    }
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
    if (begins_pipeline(*node)) {
        PhysicalNode& pipeline = *node;
        add_gather(node, settings);
        if (pipeline.pipeline_source()) return enter_builds(pipeline, settings);
    }
    // Do not parallelize below a LIMIT, which stops early, or in recursion and the right side of a correlated loop,
    // which run many times.
    if (node->kind == PlanKind::kLimit && node->child().pipeline_source()) return;
    if (node->kind == PlanKind::kRecursive) return;
    bool correlated = node->kind == PlanKind::kNestedLoopJoin &&
                      !static_cast<PhysicalNestedLoopJoin&>(*node).correlations.empty();
    const auto* merged = node->kind == PlanKind::kSetOperation
                             ? &static_cast<PhysicalSetOperation&>(*node).first_rows
                             : nullptr;
    for (std::size_t i = 0; i < node->children.size(); ++i) {
        if (merged && !merged->empty() && (*merged)[i] != UINT64_MAX) continue;
        if (i != 1 || !correlated) add_parallelism(node->children[i], settings);
    }
}

}  // namespace aerolith

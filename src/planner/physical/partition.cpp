#include "planner/physical/partition.h"

#include "planner/fragment/fragment.h"
#include "planner/physical/colocation.h"
#include "planner/physical/division.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {
namespace {

/// The bytes that a hash table needs per row in addition to its values.
constexpr double kRowOverhead = 40;

bool needs_partitions(const PhysicalHashJoin& join, EvalContext& eval) {
    return keeps_unmatched_right(join.join) ||
           !fits_hash(join.child(1).rows, join.child(1).types, eval);
}

PhysicalPtr exchange(PhysicalPtr child, const std::vector<ExprPtr>& keys,
                     const std::vector<Oid>& key_types) {
    auto exchange = std::make_unique<PhysicalExchange>();
    exchange->keys = clone_all(keys);
    exchange->key_types = key_types;
    return finish(std::move(exchange), std::move(child));
}

}  // namespace

bool fits_hash(double rows, const std::vector<Type>& types, EvalContext& eval) {
    const double memory =
        number_setting(eval, "work_mem") * number_setting(eval, "hash_mem_multiplier");
    return rows * (row_bytes(types) + kRowOverhead) <= memory;
}

void partition_joins(PhysicalNode& pipeline, EvalContext& eval) {
    const bool passes_on =
        pipeline.kind == PlanKind::kProject || pipeline.kind == PlanKind::kFilter;
    if (passes_on) return partition_joins(*pipeline.children[0], eval);
    if (pipeline.kind != PlanKind::kHashJoin) return;
    auto& join = static_cast<PhysicalHashJoin&>(pipeline);
    if (join.left_first) return;
    PhysicalPtr& left = join.children[0];
    partition_joins(*left, eval);
    if (join.spatial) return;
    const bool needs_exchanges = needs_partitions(join, eval);
    if (!needs_exchanges && !is_divisible_by_slots(*left)) return;
    PhysicalPtr& right = join.children[1];
    partition_joins(*right, eval);
    const bool is_safe = all_parallel_safe(join.left_keys) && all_parallel_safe(join.right_keys) &&
                         all_parallel_safe(join.conditions) && left->pipeline_source() &&
                         right->pipeline_source();
    join.is_colocated = is_safe && should_colocate(join, eval);
    if (join.is_colocated) return;
    if (!is_safe || !needs_exchanges) return unpartition_joins(*right);
    left = exchange(std::move(left), join.left_keys, join.key_types);
    right = exchange(std::move(right), join.right_keys, join.key_types);
}

void unpartition_joins(PhysicalNode& pipeline) {
    if (pipeline.kind == PlanKind::kHashJoin)
        static_cast<PhysicalHashJoin&>(pipeline).is_colocated = false;
    for (PhysicalPtr& child : pipeline.children) {
        if (child->kind == PlanKind::kExchange) child = std::move(child->children[0]);
        unpartition_joins(*child);
    }
}

}  // namespace aerolith

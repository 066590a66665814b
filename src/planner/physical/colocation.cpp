#include "planner/physical/colocation.h"

#include "planner/nodes/project.h"
#include "planner/nodes/scan.h"
#include "planner/physical/remote_rows.h"

namespace aerolith {
namespace {

/// Returns the scan column that `expr`, over the output of `node`, copies. Only the scans that are limited to the hash
/// slots of the work unit count: the source of the pipeline, and those of its colocated joins.
std::optional<ScanSlot> divided_column(const PhysicalNode& node, const Expr& expr);

std::optional<ScanSlot> divided_column(const PhysicalNode& node, std::uint32_t slot) {
    switch (node.kind) {
        case PlanKind::kScan:
            return ScanSlot{static_cast<const PhysicalScan*>(&node), slot};
        case PlanKind::kFilter:
            return divided_column(node.child(), slot);
        case PlanKind::kProject:
            return divided_column(node.child(),
                                  *static_cast<const PhysicalProject&>(node).exprs[slot]);
        case PlanKind::kHashJoin: {
            const auto left_slots = static_cast<std::uint32_t>(node.child().types.size());
            if (slot < left_slots) return divided_column(node.child(), slot);
            if (!static_cast<const PhysicalHashJoin&>(node).is_colocated) return std::nullopt;
            return divided_column(node.child(1), slot - left_slots);
        }
        default:
            return std::nullopt;
    }
}

std::optional<ScanSlot> divided_column(const PhysicalNode& node, const Expr& expr) {
    if (expr.kind == ExprKind::kRelabel) return divided_column(node, *expr.children[0]);
    return expr.kind == ExprKind::kSlot ? divided_column(node, expr.column()) : std::nullopt;
}

using EqualColumns = std::pair<ScanSlot, ScanSlot>;

/// Returns whether `equalities` imply that matching rows of the two scans have the same hash slot.
bool match_within_slots(const PhysicalScan& left, const PhysicalScan& right,
                        const std::vector<EqualColumns>& equalities) {
    const auto is_column = [](const ScanSlot& column, const PhysicalScan& scan,
                              std::int16_t number) {
        return column.scan == &scan && scan.output[column.slot] == number;
    };
    const auto are_equal = [&](std::int16_t of_left, std::int16_t of_right) {
        return left.table->column(of_left).type.oid == right.table->column(of_right).type.oid &&
               std::ranges::any_of(equalities, [&](const EqualColumns& equal) {
                   return is_column(equal.first, left, of_left) &&
                          is_column(equal.second, right, of_right);
               });
    };
    return left.table->sharding.slot_hash == right.table->sharding.slot_hash &&
           std::ranges::equal(left.table->hashed_columns(), right.table->hashed_columns(),
                              are_equal);
}

/// Affects only the cost: a work unit reads the rows of `right` from other nodes if it has to.
bool is_worth_colocating(const PhysicalScan& left, const PhysicalScan& right, EvalContext& eval) {
    // A small table is cheap to send to all nodes, and suggests few distinct keys, which would divide the work badly.
    constexpr double kSmallRows = 1000, kSmallShare = 0.01;
    if (right.scanned_rows < std::min(kSmallRows, kSmallShare * left.scanned_rows)) return false;
    if (!expects_remote_rows(*right.table, eval) || left.table->oid == right.table->oid)
        return true;
    // Colocation can be indirect, through tables that the plan does not contain.
    const Sharding &one = left.table->sharding, &other = right.table->sharding;
    return one.shards == other.shards &&
           (one.colocated_with != kInvalidOid || other.colocated_with != kInvalidOid);
}

}  // namespace

bool is_divisible_by_slots(const PhysicalNode& pipeline) {
    const PhysicalNode* source = pipeline.pipeline_source();
    if (!source || source->kind != PlanKind::kScan) return false;
    const auto& scan = static_cast<const PhysicalScan&>(*source);
    return scan.table->sharding.is_hashed() && !scan.table->key_columns.empty() && !scan.search &&
           !scan.by_ctid && !scan.uses_index() && !scan.gate;
}

bool should_colocate(const PhysicalHashJoin& join, EvalContext& eval) {
    if (!is_divisible_by_slots(join.child(0)) || !is_divisible_by_slots(join.child(1)))
        return false;
    std::vector<EqualColumns> equalities;
    for (std::size_t i = 0; i < join.left_keys.size(); ++i) {
        const std::optional<ScanSlot> left = divided_column(join.child(0), *join.left_keys[i]);
        const std::optional<ScanSlot> right = divided_column(join.child(1), *join.right_keys[i]);
        if (!left || !right) continue;
        // A comparison in another type, such as character(n), can equate values with different keys.
        const Oid stored = left->scan->types[left->slot].oid;
        if (join.key_types[i] == (stored == type_oid::kVarchar ? type_oid::kText : stored))
            equalities.emplace_back(*left, *right);
    }
    return std::ranges::any_of(equalities, [&](const EqualColumns& equal) {
        const PhysicalScan &left = *equal.first.scan, &right = *equal.second.scan;
        return match_within_slots(left, right, equalities) &&
               is_worth_colocating(left, right, eval);
    });
}

}  // namespace aerolith

#include "planner/physical/runtime_filters.h"

#include "planner/logical/comparisons.h"
#include "planner/physical/mobility.h"

namespace aerolith {
namespace {

/// Of one of the node's expressions. Others may count their calls, so all have to be pure.
std::optional<ScanSlot> source_of_item(const PhysicalNode& node, const std::vector<ExprPtr>& items,
                                       std::uint32_t slot) {
    if (slot >= items.size() || items[slot]->kind != ExprKind::kSlot || !all_run_anywhere(items))
        return std::nullopt;
    return filterable_source(node.child(), items[slot]->column());
}

std::optional<ScanSlot> source_in_join(const PhysicalHashJoin& join, std::uint32_t slot) {
    if (join.join == JoinKind::kRight || join.join == JoinKind::kFull ||
        !all_run_anywhere(join.conditions) || !all_run_anywhere(join.left_keys))
        return std::nullopt;
    const auto left_slots = static_cast<std::uint32_t>(join.child(0).types.size());
    if (slot < left_slots) return filterable_source(join.child(0), slot);
    if (join.join != JoinKind::kInner) return std::nullopt;
    return filterable_source(join.child(1), slot - left_slots);
}

}  // namespace

bool has_filter_keys(const Expr& left, const Expr& right) {
    const auto is_column = [](const Expr& expr) {
        return expr.kind == ExprKind::kColumn || expr.kind == ExprKind::kSlot;
    };
    return is_column(left) && is_column(right) &&
           compare_as_integers(left.type.oid, right.type.oid);
}

std::optional<ScanSlot> filterable_source(const PhysicalNode& node, std::uint32_t slot) {
    switch (node.kind) {
        case PlanKind::kScan: {
            const auto& scan = static_cast<const PhysicalScan&>(node);
            if (scan.unique_lookup || scan.search) return std::nullopt;
            return ScanSlot{&scan, slot};
        }
        case PlanKind::kFilter:
            if (!all_run_anywhere(static_cast<const PhysicalFilter&>(node).conditions))
                return std::nullopt;
            [[fallthrough]];
        case PlanKind::kGather:
        case PlanKind::kExchange:
            return filterable_source(node.child(), slot);
        case PlanKind::kProject:
            return source_of_item(node, static_cast<const PhysicalProject&>(node).exprs, slot);
        case PlanKind::kAggregate: {
            const auto& aggregate = static_cast<const PhysicalAggregate&>(node);
            if (!all_run_anywhere(aggregate.aggregates)) return std::nullopt;
            return source_of_item(node, aggregate.groups, slot);
        }
        case PlanKind::kHashJoin:
            return source_in_join(static_cast<const PhysicalHashJoin&>(node), slot);
        case PlanKind::kMergeJoin:
            if (slot >= node.child().types.size() ||
                !all_run_anywhere(static_cast<const PhysicalMergeJoin&>(node).conditions))
                return std::nullopt;
            return filterable_source(node.child(), slot);
        default:
            return std::nullopt;
    }
}

}  // namespace aerolith

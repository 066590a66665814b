#include "planner/nodes/node.h"

#include "planner/physical/parallel_safety.h"

namespace aerolith {

void PhysicalNode::pass_through_columns(const PhysicalNode& from) {
    types.insert(types.begin(), from.types.begin(), from.types.end());
    columns.insert(columns.begin(), from.columns.begin(), from.columns.end());
}

void PhysicalNode::pass_through_rows(const PhysicalNode& from) {
    pass_through_columns(from);
    rows = from.rows;
    cost = from.cost;
}

/// Filtering changes how often the other items are evaluated, so all of them must be free of side effects.
std::optional<ScanSlot> PhysicalNode::source_of_item(const std::vector<ExprPtr>& items,
                                                     std::uint32_t slot) const {
    if (slot >= items.size() || items[slot]->kind != ExprKind::kSlot || !all_parallel_safe(items))
        return std::nullopt;
    return child().filterable_source(items[slot]->column());
}

}  // namespace aerolith

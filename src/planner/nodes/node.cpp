#include "planner/nodes/node.h"

#include "planner/physical/parallel_safety.h"

namespace aerolith {

std::uint32_t slot_of(const std::vector<ColumnId>& slots, ColumnId id) {
    const auto found = std::ranges::find(slots, id);
    return found == slots.end() ? kNoSlot : static_cast<std::uint32_t>(found - slots.begin());
}

std::uint32_t find_slot(const std::vector<ColumnId>& slots, ColumnId id) {
    const std::uint32_t slot = slot_of(slots, id);
    ASSERT(slot != kNoSlot);
    return slot;
}

ExprPtr make_slot(std::uint32_t slot, Type type) {
    return make_expr(ExprKind::kSlot, type, {}, -1, ColumnId{slot});
}

double row_bytes(const std::vector<Type>& types) {
    constexpr double kLongValue = 32;
    double bytes = 0;
    for (const Type& type : types) {
        const TypeInfo& info = type_info(type.oid);
        bytes += info.length > 0 ? info.length : kLongValue;
    }
    return bytes;
}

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

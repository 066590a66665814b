#pragma once

#include "planner/physical/plan.h"

namespace aerolith {

inline void take_shape(PhysicalNode& node, const PhysicalNode& from) {
    node.types = from.types;
    node.columns = from.columns;
    node.rows = from.rows;
    node.cost = from.cost;
    node.width = from.width;
}

/// A node with just these of its columns, in this order.
inline PhysicalPtr project_columns(PhysicalPtr input, const std::vector<ColumnId>& columns) {
    if (input->columns == columns) return input;
    auto project = std::make_unique<PhysicalProject>();
    for (ColumnId id : columns) {
        const auto at = std::ranges::find(input->columns, id);
        ASSERT(at != input->columns.end());
        const auto slot = static_cast<std::uint32_t>(at - input->columns.begin());
        project->types.push_back(input->types[slot]);
        project->exprs.push_back(make_column(slot, input->types[slot]));
        project->exprs.back()->kind = ExprKind::kSlot;
    }
    project->columns = columns;
    project->rows = input->rows;
    project->startup_cost = input->startup_cost;
    project->cost = input->cost;
    project->children.push_back(std::move(input));
    return project;
}

template <class Columns>
void add_columns(const Columns& columns, PhysicalNode& node) {
    for (const auto& column : columns) {
        node.columns.push_back(column.id);
        node.types.push_back(column.type);
    }
}

}  // namespace aerolith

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

template <class Columns>
void add_columns(const Columns& columns, PhysicalNode& node) {
    for (const auto& column : columns) {
        node.columns.push_back(column.id);
        node.types.push_back(column.type);
    }
}

}  // namespace aerolith

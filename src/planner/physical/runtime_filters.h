#pragma once

#include "planner/physical/plan.h"

namespace aerolith {

// Where the keys that one side of a hash join has turned out to have may filter the other side
// (executor/joins/join_filters.h).

struct ScanSlot {
    const PhysicalScan* scan;
    std::uint32_t slot;
};

/// Whether the two sides of an equality are columns that can be filtered by each other.
bool has_filter_keys(const Expr& left, const Expr& right);

/// The scan that a slot of a node has its values from, if rows that are left out there by their value
/// take nothing from the node's output but rows with that value.
std::optional<ScanSlot> filterable_source(const PhysicalNode& node, std::uint32_t slot);

}  // namespace aerolith

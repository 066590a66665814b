#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// A scan of a system table; see VirtualTable.
struct PhysicalVirtualScan : PhysicalNode {
    PhysicalVirtualScan() : PhysicalNode(PlanKind::kVirtualScan) {}
    const VirtualTable* table = nullptr;
    std::string alias;
    std::vector<std::int16_t> output;  // the system table's columns to return, as 1-based positions
    std::vector<ExprPtr> filter;
    /// A lookup key: a column and the value, or array of values, that it must equal. The expression reads no slots.
    /// `filter` repeats the condition.
    struct Key {
        std::int16_t number = 0;
        ExprPtr value;
        /// `value` is an array of alternatives; at most one Key of a scan has this set
        bool is_array = false;
    };
    /// The lookup keys. If there are any, the rows are found through a hash index on their columns.
    std::vector<Key> keys;

    void derive() override {}
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalVirtualScan : PhysicalNode {
    PhysicalVirtualScan() : PhysicalNode(PlanKind::kVirtualScan) {}
    const VirtualTable* table = nullptr;
    std::string alias;
    std::vector<std::int16_t> output;  // 1-based positions
    std::vector<ExprPtr> filter;
    /// A column with the value, or the array of values, that the rows must have in it. The
    /// expression has no slots. The filter repeats the condition.
    struct Key {
        std::int16_t number = 0;
        ExprPtr value;
        bool is_array = false;  ///< true for at most one key
    };
    /// If there are any, a hash index on these columns finds the rows.
    std::vector<Key> keys;

    void derive() override {}
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

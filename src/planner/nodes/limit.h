#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Its cost is that of its path.
struct PhysicalLimit : PhysicalNode {
    PhysicalLimit() : PhysicalNode(PlanKind::kLimit) {}
    ExprPtr limit, offset;
    /// Returns the first limit + offset rows, for another limit further up to skip the offset.
    bool returns_offset_rows = false;
    bool with_ties = false;
    std::vector<ExprPtr> ties;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

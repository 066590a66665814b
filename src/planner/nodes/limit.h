#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Its cost is that of its path.
struct PhysicalLimit : PhysicalNode {
    PhysicalLimit() : PhysicalNode(PlanKind::kLimit) {}
    ExprPtr limit, offset;
    bool with_ties = false;
    std::vector<ExprPtr> ties;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

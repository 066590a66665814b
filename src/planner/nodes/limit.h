#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// LIMIT and OFFSET. The cost is set from its PlanPath, not by derive().
struct PhysicalLimit : PhysicalNode {
    PhysicalLimit() : PhysicalNode(PlanKind::kLimit) {}
    ExprPtr limit, offset;
    bool with_ties = false;
    std::vector<ExprPtr> ties;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Returns the first row for each distinct value of `keys`.
struct PhysicalDistinct : PhysicalNode {
    PhysicalDistinct() : PhysicalNode(PlanKind::kDistinct) {}
    std::vector<ExprPtr> keys;
    bool sorted = false;  // rows with equal keys are adjacent in the input

    static double row_cost(bool sorted) { return sorted ? 0.04 : 0.08; }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

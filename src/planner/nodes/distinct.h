#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalDistinct : PhysicalNode {
    PhysicalDistinct() : PhysicalNode(PlanKind::kDistinct) {}
    std::vector<ExprPtr> keys;  // the first row of each key passes
    bool sorted = false;        // rows of one key come together

    static double row_cost(bool sorted) { return sorted ? 0.04 : 0.08; }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

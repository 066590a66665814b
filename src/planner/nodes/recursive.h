#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// UNION [ALL] of the first child's rows and those of the second, run again over each round's new
/// rows.
struct PhysicalRecursive : PhysicalNode {
    PhysicalRecursive() : PhysicalNode(PlanKind::kRecursive) {}
    std::uint32_t cte = 0;  // the working table
    bool all = true;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

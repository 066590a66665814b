#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// A recursive UNION [ALL]: returns the first child's rows, then repeatedly runs the second child over the rows that
/// the previous iteration added.
struct PhysicalRecursive : PhysicalNode {
    PhysicalRecursive() : PhysicalNode(PlanKind::kRecursive) {}
    std::uint32_t cte = 0;  // the working table
    bool all = true;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

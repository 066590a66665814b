#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// A recursive UNION [ALL]: returns the first child's rows, then repeatedly runs the second child over the rows that
/// the previous iteration added.
struct PhysicalRecursive : PhysicalNode {
    PhysicalRecursive() : PhysicalNode(PlanKind::kRecursive) {}
    std::uint32_t cte = 0;  // the id of the working table, which the second child scans
    bool all = true;
    std::vector<std::uint32_t>
        compared;  // without `all`: the output slots that identify a duplicate
    // For each child, its slots that correspond to the output columns
    std::vector<std::vector<std::uint32_t>> inputs;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

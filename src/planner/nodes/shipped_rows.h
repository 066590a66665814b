#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// In a fragment that another node runs: rows that come from elsewhere, such as the right side of a
/// join.
struct PhysicalShippedRows : PhysicalNode {
    PhysicalShippedRows() : PhysicalNode(PlanKind::kShippedRows) {}
    std::uint32_t number = 0;  // among those of the fragment

    void derive() override {}
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

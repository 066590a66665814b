#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// A placeholder in a plan fragment that runs on another cluster node. It produces rows that are sent to that node,
/// such as the right side of a join.
struct PhysicalShippedRows : PhysicalNode {
    PhysicalShippedRows() : PhysicalNode(PlanKind::kShippedRows) {}
    std::uint32_t number = 0;  // identifies the input within the fragment

    void derive() override {}
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Returns one row without columns.
struct PhysicalEmpty : PhysicalNode {
    PhysicalEmpty() : PhysicalNode(PlanKind::kEmpty) {}

    void derive() override {}
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

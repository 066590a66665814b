#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// The child's rows come sorted by partition, then order; the values of `calls` go behind its
/// slots.
struct PhysicalWindow : PhysicalNode {
    static constexpr double kValueCost = 0.05;
    PhysicalWindow() : PhysicalNode(PlanKind::kWindow) {}
    WindowSpecification window;
    std::vector<ExprPtr> calls;  // kWindow

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

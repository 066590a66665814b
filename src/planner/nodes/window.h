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
    /// Set if the parent may stop early, and the values of a row depend on at most this many rows
    /// after its peers. The operator then returns rows before it has read their whole partition.
    std::optional<std::size_t> lookahead;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

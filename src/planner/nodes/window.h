#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Computes window functions. The input must be sorted by the partition keys and then by the window order. Outputs the
/// child's slots followed by the results of `calls`.
struct PhysicalWindow : PhysicalNode {
    static constexpr double kValueCost = 0.05;
    PhysicalWindow() : PhysicalNode(PlanKind::kWindow) {}
    WindowSpecification window;
    std::vector<ExprPtr> calls;  // the window function calls, of kind ExprKind::kWindow
    /// The maximum number of rows after a row's peer group on which its results depend. Set only if that is bounded and
    /// the parent may stop early; the operator then returns rows before it has read their whole partition.
    std::optional<std::size_t> lookahead;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

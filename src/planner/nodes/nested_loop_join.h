#pragma once

#include "planner/nodes/join.h"

namespace aerolith {

/// Runs the right child once per left row when it is correlated, else loops over its materialised
/// rows. kInner, kLeft, kSemi, kAnti.
struct PhysicalNestedLoopJoin : PhysicalJoin {
    PhysicalNestedLoopJoin() : PhysicalJoin(PlanKind::kNestedLoopJoin) {}
    std::vector<Correlation> correlations;
    /// Keeps the right rows of each combination of parameter values, as far as memory allows.
    bool memoizes = false;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

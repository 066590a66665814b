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
    /// If there is a third child, the loop runs for at most this many left rows. That child is a hash
    /// join, which gets the other left rows as the WITH query kRemainingRows.
    std::uint64_t max_loops = UINT64_MAX;
    static constexpr std::uint32_t kRemainingRows = UINT32_MAX;

    bool has_fallback() const { return children.size() > 2; }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

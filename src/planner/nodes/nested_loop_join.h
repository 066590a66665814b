#pragma once

#include "planner/nodes/join.h"

namespace aerolith {

/// A nested loop join. Reruns the right child for each left row if it is correlated, and otherwise loops over its
/// materialized rows. Supports kInner, kLeft, kSemi and kAnti.
struct PhysicalNestedLoopJoin : PhysicalJoin {
    PhysicalNestedLoopJoin() : PhysicalJoin(PlanKind::kNestedLoopJoin) {}
    std::vector<Correlation> correlations;
    /// If true, caches the right rows for each combination of parameter values, as far as memory allows.
    bool memoizes = false;
    /// True if neither the right side nor the conditions have effects, so that the loop may run ahead of its parent.
    bool is_repeatable = false;
    /// If there is a third child, the loop runs for at most this many left rows. The third child is a fallback hash
    /// join, which reads the remaining left rows as the WITH query kRemainingRows.
    std::uint64_t max_loops = UINT64_MAX;
    static constexpr std::uint32_t kRemainingRows = UINT32_MAX;

    bool has_fallback() const { return children.size() > 2; }

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

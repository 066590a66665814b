#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Runs its child in parallel on several threads and cluster nodes, each over key ranges of the table that the child's
/// first scan reads. Rows are returned in range order. The cost is computed by parallel_cost().
struct PhysicalGather : PhysicalNode {
    PhysicalGather() : PhysicalNode(PlanKind::kGather) {}
    Parallelism division;
    /// If not 0, the parent needs no more rows than this. Only set with Parallelism::is_pushed_down.
    std::uint64_t row_bound = 0;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith

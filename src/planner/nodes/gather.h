#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Runs its child in parallel on several threads and cluster nodes, each over key ranges of the table that the child's
/// first scan reads. Rows are returned in range order. The cost is computed by parallel_cost().
struct PhysicalGather : PhysicalNode {
    PhysicalGather() : PhysicalNode(PlanKind::kGather) {}
    Parallelism division;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith

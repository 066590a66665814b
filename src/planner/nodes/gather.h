#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Runs its child on several threads and nodes, each over parts of the table the child's first scan
/// reads; rows come in the order of the parts. Its cost is that of its division (physical/division.h).
struct PhysicalGather : PhysicalNode {
    PhysicalGather() : PhysicalNode(PlanKind::kGather) {}
    WorkDivision division;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith

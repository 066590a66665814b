#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalAggregate : PhysicalNode {
    PhysicalAggregate() : PhysicalNode(PlanKind::kAggregate) {}
    std::vector<ExprPtr> groups;
    std::vector<ExprPtr> aggregates;  // kAggregate
    WorkDivision division;  // as of a gather: each part is aggregated, the results are combined

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return division.any() ? Shown::kWithHelper : Shown::kAlone; }
};

}  // namespace aerolith

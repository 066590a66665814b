#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalFilter : PhysicalNode {
    static constexpr double kRowCost = 0.02;
    PhysicalFilter() : PhysicalNode(PlanKind::kFilter) {}
    std::vector<ExprPtr> conditions;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return Shown::kAsChild; }
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalProject : PhysicalNode {
    static constexpr double kValueCost = 0.01;
    PhysicalProject() : PhysicalNode(PlanKind::kProject) {}
    std::vector<ExprPtr> exprs;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return Shown::kAsChild; }
};

/// Returns a plan that outputs exactly `columns`, in this order. Adds a projection above `input` only if needed.
PhysicalPtr project_columns(PhysicalPtr input, const std::vector<ColumnId>& columns);

}  // namespace aerolith

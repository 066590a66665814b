#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSort : PhysicalNode {
    PhysicalSort() : PhysicalNode(PlanKind::kSort) {}
    std::vector<SortKey> keys;
    /// Top-N: limit + offset of the operator above, evaluated before the sort starts.
    ExprPtr limit, offset;
    WorkDivision division;  // as of a gather: each thread sorts its part, the parts are merged

    /// Without that of its input.
    static double cost_of(double rows);

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

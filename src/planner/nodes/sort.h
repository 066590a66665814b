#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSort : PhysicalNode {
    PhysicalSort() : PhysicalNode(PlanKind::kSort) {}
    std::vector<SortKey> keys;
    /// The input is already sorted by so many keys. If there are any, the sort is incremental.
    std::size_t presorted_keys = 0;
    /// Top-N: limit + offset of the operator above, evaluated before the sort starts.
    ExprPtr limit, offset;
    WorkDivision division;  // as of a gather: each thread sorts its part, the parts are merged

    /// Without that of its input.
    static double cost_of(double rows);

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSort : PhysicalNode {
    PhysicalSort() : PhysicalNode(PlanKind::kSort) {}
    std::vector<SortKey> keys;
    /// The number of leading keys by which the input is already sorted. If positive, the sort is incremental.
    std::size_t presorted_keys = 0;
    /// True if the input is only approximately sorted by its one presorted key. The sort then reads no more rows than
    /// `limit` and `offset` require, and sorts those.
    bool is_input_relaxed = false;
    /// For a top-N sort: the LIMIT and OFFSET of the operator above, evaluated before the sort starts.
    ExprPtr limit, offset;
    // The degree of parallelism. If nonzero, each thread sorts some of the input and the results are merged.
    Parallelism division;

    /// Returns the cost of sorting `rows` rows, excluding the cost of the input.
    static double cost_of(double rows);

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

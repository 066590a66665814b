#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSetOperation : PhysicalNode {
    PhysicalSetOperation() : PhysicalNode(PlanKind::kSetOperation) {}
    LogicalSetOperation::Op op = LogicalSetOperation::Op::kUnion;
    bool all = false;
    // For each child, its slots that correspond to the output columns
    std::vector<std::vector<std::uint32_t>> inputs;
    // True if the children modify data, so all run even if their rows are not read
    bool changes_data = false;
    /// For a Merge Append: `merge_keys` is the sort order of each child and of the result, over the output slots.
    /// `first_rows` is the number of rows initially read from each child; a child may run several times.
    std::vector<SortKey> merge_keys;
    std::vector<std::uint64_t> first_rows;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

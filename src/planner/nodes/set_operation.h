#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSetOperation : PhysicalNode {
    PhysicalSetOperation() : PhysicalNode(PlanKind::kSetOperation) {}
    LogicalSetOperation::Op op = LogicalSetOperation::Op::kUnion;
    bool all = false;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output
    bool changes_data = false;  // all children run even if their rows are not read
    /// For a Merge Append: the sort order of each child and of the result, over the output slots, and the number of
    /// rows initially read from each child. A child may run several times.
    std::vector<SortKey> merge_keys;
    std::vector<std::uint64_t> first_rows;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSetOperation : PhysicalNode {
    PhysicalSetOperation() : PhysicalNode(PlanKind::kSetOperation) {}
    LogicalSetOperation::Op op = LogicalSetOperation::Op::kUnion;
    bool all = false;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output
    bool changes_data = false;                       // all children run though nobody reads them
    /// For a Merge Append: the order of each child and of the result, over the output slots, and the
    /// rows that are read from each child at first. A child may run several times.
    std::vector<SortKey> merge_keys;
    std::vector<std::uint64_t> first_rows;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

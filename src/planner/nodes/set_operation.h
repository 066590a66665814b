#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalSetOperation : PhysicalNode {
    PhysicalSetOperation() : PhysicalNode(PlanKind::kSetOperation) {}
    LogicalSetOperation::Op op = LogicalSetOperation::Op::kUnion;
    bool all = false;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output
    bool changes_data = false;                       // all children run though nobody reads them

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// See LogicalCommands.
struct PhysicalCommands : PhysicalNode {
    PhysicalCommands() : PhysicalNode(PlanKind::kCommands) {}
    std::optional<std::size_t> counted, returning;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

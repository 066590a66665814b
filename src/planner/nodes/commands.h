#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Runs the statements produced by rewrite rules in order. See LogicalCommands for the fields.
struct PhysicalCommands : PhysicalNode {
    PhysicalCommands() : PhysicalNode(PlanKind::kCommands) {}
    std::optional<std::size_t> counted, returning;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Children: the definition, and the body, whose rows it yields.
struct PhysicalCte : PhysicalNode {
    PhysicalCte() : PhysicalNode(PlanKind::kCte) {}
    std::uint32_t cte = 0;
    std::string name;
    bool changes_data = false;  // runs though nobody reads it

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

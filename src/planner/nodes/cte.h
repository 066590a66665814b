#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Defines a WITH query. Child 0 is the definition, and child 1 is the body, whose rows this node returns.
struct PhysicalCte : PhysicalNode {
    PhysicalCte() : PhysicalNode(PlanKind::kCte) {}
    std::uint32_t cte = 0;
    std::string name;
    // True if the WITH query modifies data, so it runs even if never scanned
    bool changes_data = false;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

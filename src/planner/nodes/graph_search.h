#pragma once

#include "planner/logical/graph_search.h"
#include "planner/nodes/node.h"

namespace aerolith {

/// Implements LogicalGraphSearch. The children after the first have exactly the columns that GraphSearchRules lists.
struct PhysicalGraphSearch : PhysicalNode {
    PhysicalGraphSearch() : PhysicalNode(PlanKind::kGraphSearch) {}
    GraphSearchRules rules;
    std::vector<std::uint32_t> start;  // the slots of the first child with the key of its vertex
    std::vector<std::string> names;    // of the appended columns
    bool has_constant_steps = false;   // every run in the statement searches the same graph

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalValues : PhysicalNode {
    PhysicalValues() : PhysicalNode(PlanKind::kValues) {}
    std::vector<std::vector<ExprPtr>> tuples;
    bool from_copy = false;                       // rows come from the COPY stream of the session
    // If set, rows come from this AS OF SYSTEM TIME query
    std::shared_ptr<const HistoricalQuery> past;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalValues : PhysicalNode {
    PhysicalValues() : PhysicalNode(PlanKind::kValues) {}
    std::vector<std::vector<ExprPtr>> tuples;
    bool from_copy = false;                       // rows come from the COPY stream of the session
    std::shared_ptr<const HistoricalQuery> past;  // if set, rows come from this query

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith

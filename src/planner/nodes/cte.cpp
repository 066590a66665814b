#include "planner/nodes/cte.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalCte::derive() {
    pass_through_rows(child(1));
    cost += child(0).cost;
}

SlotNames PhysicalCte::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names;
    for (const PhysicalPtr& each : children) names = explainer.add(*each, out);
    name_node(out, "CTE", "CTE " + name);
    return names_for(*this, std::move(names));
}

}  // namespace aerolith

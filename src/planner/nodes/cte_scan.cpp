#include "planner/nodes/cte_scan.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalCteScan::derive() {
    cost = rows * kRowCost;
}

SlotNames PhysicalCteScan::describe(Explainer&, ExplainedNode& out) const {
    name_node(out, "CTE Scan");
    name_target(out, "CTE Name", alias, alias);
    return names_for(*this, names);
}

}  // namespace aerolith

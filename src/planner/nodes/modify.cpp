#include "planner/nodes/modify.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalModify::derive() {
    rows = child().rows;
    cost = child().cost + rows * row_cost;
}

SlotNames PhysicalModify::describe(Explainer& explainer, ExplainedNode& out) const {
    explainer.add(child(), out);
    name_node(out, "ModifyTable", verb);
    identify(out, "Operation", verb);
    name_target(out, "Relation Name", table->name, alias);
    return SlotNames(columns.size());
}

}  // namespace aerolith

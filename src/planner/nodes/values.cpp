#include "planner/nodes/values.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalValues::derive() {
    from_copy = tuples.empty() && !past;  // a VALUES clause always has rows
}

SlotNames PhysicalValues::describe(Explainer&, ExplainedNode& out) const {
    if (past)
        name_node(out, "Past Query Scan");
    else if (tuples.size() == 1)
        name_node(out, "Result");
    else
        name_node(out, "Values Scan", "Values Scan on \"*VALUES*\"");
    return names_for(*this);
}

}  // namespace aerolith

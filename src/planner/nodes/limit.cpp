#include "planner/nodes/limit.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalLimit::derive() {
    pass_through_columns(child());
    rows = std::min(rows, child().rows);
}

SlotNames PhysicalLimit::describe(Explainer& explainer, ExplainedNode& out) const {
    name_node(out, "Limit");
    return names_for(*this, explainer.add(child(), out));
}

}  // namespace aerolith

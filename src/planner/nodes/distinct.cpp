#include "planner/nodes/distinct.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalDistinct::derive() {
    pass_through_columns(child());
    cost = child().cost + child().rows * row_cost(sorted);
}

SlotNames PhysicalDistinct::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names = explainer.add(child(), out);
    sorted ? name_node(out, "Unique") : name_aggregate(out, true);
    if (!sorted) add_list(out, "Group Key", explainer.printed(keys, names));
    return names;
}

}  // namespace aerolith

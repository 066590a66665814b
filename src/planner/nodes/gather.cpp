#include "planner/nodes/gather.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalGather::derive() {
    pass_through_columns(child());
    rows = child().rows;
}

SlotNames PhysicalGather::describe(Explainer& explainer, ExplainedNode& out) const {
    name_node(out, "Gather");
    add_division(out, division);
    explainer.divide(child());
    return explainer.add(child(), out);
}

std::optional<ScanSlot> PhysicalGather::filterable_source(std::uint32_t slot) const {
    return child().filterable_source(slot);
}

}  // namespace aerolith

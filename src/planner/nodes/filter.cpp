#include "planner/nodes/filter.h"

#include "planner/nodes/explainer.h"
#include "planner/physical/mobility.h"

namespace aerolith {

void PhysicalFilter::derive() {
    pass_on_columns(child());
    cost = child().cost + child().rows * kRowCost;
}

SlotNames PhysicalFilter::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names = child().describe(explainer, out);
    add_conditions(out, "Filter", explainer.printed(conditions, names));
    return names;
}

const PhysicalNode* PhysicalFilter::pipeline_source() const {
    return all_run_anywhere(conditions) ? child().pipeline_source() : nullptr;
}

std::optional<ScanSlot> PhysicalFilter::filterable_source(std::uint32_t slot) const {
    return all_run_anywhere(conditions) ? child().filterable_source(slot) : std::nullopt;
}

}  // namespace aerolith

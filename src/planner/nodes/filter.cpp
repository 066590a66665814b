#include "planner/nodes/filter.h"

#include "planner/nodes/explainer.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {

void PhysicalFilter::derive() {
    pass_through_columns(child());
    cost = child().cost + child().rows * kRowCost;
}

SlotNames PhysicalFilter::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names = child().describe(explainer, out);
    add_conditions(out, "Filter", explainer.printed(conditions, names));
    return names;
}

const PhysicalNode* PhysicalFilter::pipeline_source() const {
    return can_filter_in_parallel(conditions) ? child().pipeline_source() : nullptr;
}

std::optional<ScanSlot> PhysicalFilter::filterable_source(std::uint32_t slot) const {
    // These conditions are those of a pushed-down scan, which would have applied runtime filters first.
    const bool is_of_scan =
        child().kind == PlanKind::kGather && child().child().kind == PlanKind::kScan;
    return is_of_scan || all_parallel_safe(conditions) ? child().filterable_source(slot)
                                                       : std::nullopt;
}

}  // namespace aerolith

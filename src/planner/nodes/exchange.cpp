#include "planner/nodes/exchange.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalExchange::derive() {
    pass_through_rows(child());
    startup_cost = child().startup_cost;
}

SlotNames PhysicalExchange::describe(Explainer& explainer, ExplainedNode& out) const {
    return child().describe(explainer, out);
}

std::optional<ScanSlot> PhysicalExchange::filterable_source(std::uint32_t slot) const {
    return child().filterable_source(slot);
}

}  // namespace aerolith

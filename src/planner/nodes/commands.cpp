#include "planner/nodes/commands.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalCommands::derive() {
    for (const PhysicalPtr& command : children) cost += command->cost;
    if (returning) pass_through_columns(child(*returning));
}

SlotNames PhysicalCommands::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names;
    for (const PhysicalPtr& each : children) names = explainer.add(*each, out);
    name_node(out, "Rules");
    return names_for(*this, std::move(names));
}

}  // namespace aerolith

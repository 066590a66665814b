#include "planner/nodes/distinct.h"

#include "planner/nodes/explainer.h"

namespace aerolith {
namespace {

constexpr double kSoughtRowCost = 0.08;

}  // namespace

void PhysicalDistinct::derive() {
    pass_on_columns(child());
    cost = child().cost + child().rows * kSoughtRowCost;
}

SlotNames PhysicalDistinct::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names = explainer.add(child(), out);
    sorted ? name_node(out, "Unique") : name_aggregate(out, true);
    if (!sorted) add_list(out, "Group Key", explainer.printed(keys, names));
    return names;
}

}  // namespace aerolith

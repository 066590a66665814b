#include "planner/nodes/lock_rows.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalLockRows::derive() {
    pass_through_rows(child());
    cost += rows * kRowCost;
}

SlotNames PhysicalLockRows::describe(Explainer& explainer, ExplainedNode& out) const {
    name_node(out, "LockRows");
    return names_for(*this, explainer.add(child(), out));
}

}  // namespace aerolith

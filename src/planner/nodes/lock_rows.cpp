#include "planner/nodes/lock_rows.h"

#include "planner/nodes/explainer.h"

namespace aerolith {
namespace {

constexpr double kLockCost = 1;

}  // namespace

void PhysicalLockRows::derive() {
    pass_on_rows(child());
    cost += rows * kLockCost;
}

SlotNames PhysicalLockRows::describe(Explainer& explainer, ExplainedNode& out) const {
    name_node(out, "LockRows");
    return names_for(*this, explainer.add(child(), out));
}

}  // namespace aerolith

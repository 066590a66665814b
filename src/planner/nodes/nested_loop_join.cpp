#include "planner/nodes/nested_loop_join.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalNestedLoopJoin::derive() {
    derive_columns();
    const PhysicalNode &left = child(0), &right = child(1);
    cost = left.cost + (correlations.empty() ? right.cost + left.rows * right.rows * kPairCost
                                             : left.rows * right.cost);
}

SlotNames PhysicalNestedLoopJoin::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames left = explainer.add(child(0), out), right = explainer.add(child(1), out);
    name_node(out, "Nested Loop");
    return describe_join(std::move(left), right, explainer, out);
}

}  // namespace aerolith

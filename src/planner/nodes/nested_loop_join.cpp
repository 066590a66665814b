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
    SlotNames left = explainer.add(child(0), out);
    ExplainedNode* inner = &out;
    if (memoizes) {
        inner = &out.children.emplace_back(estimated(child(1), child(1).startup_cost));
        inner->measured = explainer.measured(child(1));
        name_node(*inner, "Memoize");
        std::vector<std::string> keys;
        for (const Correlation& key : correlations)
            keys.push_back(explainer.print(*key.outer, left));
        add_list(*inner, "Cache Key", keys);
    }
    const SlotNames right = explainer.add(child(1), *inner);
    if (const auto ran = has_fallback() ? explainer.measured(child(2)) : std::nullopt;
        ran && ran->loops > 0)
        explainer.add(child(2), out);
    name_node(out, "Nested Loop");
    return describe_join(std::move(left), right, explainer, out);
}

}  // namespace aerolith

#include "planner/nodes/window.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalWindow::derive() {
    for (const ExprPtr& call : calls) types.push_back(call->type);
    pass_through_rows(child());
    cost += rows * kValueCost * static_cast<double>(calls.size());
}

SlotNames PhysicalWindow::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names = explainer.add(child(), out);
    name_node(out, "WindowAgg");
    std::ranges::move(explainer.printed(calls, names), std::back_inserter(names));
    return names_for(*this, std::move(names));
}

}  // namespace aerolith

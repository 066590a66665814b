#include "planner/nodes/recursive.h"

#include "planner/nodes/explainer.h"

namespace aerolith {
namespace {

constexpr double kRounds = 10;  // as PostgreSQL guesses

}  // namespace

void PhysicalRecursive::derive() {
    cost = child(0).cost + kRounds * child(1).cost;
}

SlotNames PhysicalRecursive::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names;
    for (const PhysicalPtr& each : children) names = explainer.add(*each, out);
    name_node(out, "Recursive Union");
    return names_for(*this, std::move(names));
}

}  // namespace aerolith

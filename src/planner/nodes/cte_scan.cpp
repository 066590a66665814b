#include "planner/nodes/cte_scan.h"

#include "planner/nodes/explainer.h"

namespace aerolith {
namespace {

constexpr double kKeptRowCost = 0.02;

}  // namespace

void PhysicalCteScan::derive() {
    cost = rows * kKeptRowCost;
}

SlotNames PhysicalCteScan::describe(Explainer&, ExplainedNode& out) const {
    name_node(out, "CTE Scan");
    name_target(out, "CTE Name", alias, alias);
    return names_for(*this, names);
}

}  // namespace aerolith

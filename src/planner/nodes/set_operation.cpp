#include "planner/nodes/set_operation.h"

#include "planner/nodes/explainer.h"

namespace aerolith {

void PhysicalSetOperation::derive() {
    for (const PhysicalPtr& arm : children) cost += arm->cost;
}

SlotNames PhysicalSetOperation::describe(Explainer& explainer, ExplainedNode& out) const {
    using Op = LogicalSetOperation::Op;
    SlotNames names;
    for (const PhysicalPtr& each : children) names = explainer.add(*each, out);
    if (!merge_keys.empty()) {
        name_node(out, "Merge Append");
        SlotNames own;
        for (const std::uint32_t slot : inputs.back()) own.push_back(names[slot]);
        explainer.add_sort_keys(out, merge_keys, own);
    } else if (op == Op::kUnion) {
        name_node(out, "Append");
    } else {
        const std::string command =
            fmt::format("{}{}", op == Op::kIntersect ? "Intersect" : "Except", all ? " All" : "");
        name_node(out, "SetOp", "HashSetOp " + command);
        identify(out, "Command", command);
    }
    return names_for(*this, std::move(names));
}

}  // namespace aerolith

#include "planner/logical/parameters.h"

namespace aerolith {

void substitute_parameters(LogicalOp& op, std::span<const Value> values) {
    replace_parameters(op, [&](ExprPtr& node) {
        const std::uint32_t index = node->get<ParameterRef>().index;
        if (index >= values.size()) return;
        Value value = values[index];
        if (!value.is_null() && value.type().oid != node->type.oid) return;
        value.set_type(node->type);
        node = make_constant(std::move(value), node->location);
    });
}

void for_each_operator(const LogicalOp& plan, const std::function<void(const LogicalOp&)>& visit) {
    visit(plan);
    for_each_subquery(plan, [&](const LogicalOp& inner) { for_each_operator(inner, visit); });
    for (const LogicalPtr& child : plan.children) for_each_operator(*child, visit);
}

}  // namespace aerolith

#include "planner/logical/parameters.h"

namespace aerolith {

void replace_parameters(LogicalOp& op, const std::function<void(ExprPtr&)>& replace) {
    for_each_expr(op, [&](ExprPtr& expr) {
        rewrite(expr, [&](ExprPtr& node) {
            if (node->kind == ExprKind::kParameter) return replace(node);
            if (node->kind != ExprKind::kSubquery) return;
            std::shared_ptr<LogicalOp>& inner = node->get<SubqueryCall>().plan;
            inner = inner->clone();
            replace_parameters(*inner, replace);
        });
    });
    for (LogicalPtr& child : op.children) replace_parameters(*child, replace);
}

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
    for_each_expr(plan, [&](const Expr& expr) {
        walk(expr, [&](const Expr& node) {
            if (node.kind == ExprKind::kSubquery)
                for_each_operator(*node.get<SubqueryCall>().plan, visit);
        });
    });
    for (const LogicalPtr& child : plan.children) for_each_operator(*child, visit);
}

}  // namespace aerolith

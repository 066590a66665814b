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

}  // namespace aerolith

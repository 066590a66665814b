#include "planner/logical/make.h"

#include "functions/registry.h"

namespace aerolith {

ExprPtr make_comparison(std::string_view name, ExprPtr left, ExprPtr right) {
    const Registry& registry = Registry::instance();
    const OperatorSpec* op = registry.find_operator(name, left->type.oid, right->type.oid);
    ASSERT(op);
    ExprPtr call = make_expr(ExprKind::kFunction, {type_oid::kBool},
                             expr_list(std::move(left), std::move(right)));
    call->payload = FunctionCall{registry.scalar(op->function), op};
    return call;
}

LogicalPtr make_join(JoinKind kind, LogicalPtr left, LogicalPtr right,
                     std::vector<ExprPtr> conditions) {
    auto join = make_above<LogicalJoin>(std::move(left), std::move(right));
    join->join = kind;
    join->conditions = std::move(conditions);
    return join;
}

}  // namespace aerolith

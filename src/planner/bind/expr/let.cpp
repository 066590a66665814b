#include "planner/bind/expr/let.h"

#include "planner/logical/operators.h"

namespace aerolith {

ExprPtr Let::share(ExprPtr operand) {
    // Equal calls of a set-returning function become one column later.
    if (is_repeatable(*operand) || contains_kind(*operand, ExprKind::kSetFunction)) return operand;
    ExprPtr reference = make_expr(ExprKind::kLetValue, operand->type, {}, operand->location,
                                  FieldRef{values_.size()});
    values_.push_back(std::move(operand));
    return reference;
}

ExprPtr Let::around(ExprPtr body) && {
    if (values_.empty()) return body;
    const Type type = body->type;
    const int location = body->location;
    values_.push_back(std::move(body));
    return make_expr(ExprKind::kLet, type, std::move(values_), location);
}

}  // namespace aerolith

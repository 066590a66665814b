#pragma once

#include "functions/misc/planned_calls.h"
#include "planner/logical/expr.h"
#include "types/range/user_order.h"

namespace aerolith {

/// Returns whether `expr` is a call of `function` that the binder generated, rather than one written in SQL.
inline bool is_generated_call(const Expr& expr, Oid function) {
    return is_call_of(expr, function) && expr.call().implicit && !expr.call().is_cast;
}

/// Returns whether `key` sorts by calling an operator; see kOrderKeyFunction.
inline bool is_operator_order(const Expr& key) {
    return is_generated_call(key, kOrderKeyFunction);
}

/// Returns the expression that the query wrote as the sort key.
inline const Expr& sorted_value(const SortKey& key) {
    return is_operator_order(*key.expr) ? *key.expr->children[0] : *key.expr;
}

/// Returns whether evaluating `node` itself may call the user-defined comparison function of a range type.
inline bool may_compare_user_bounds(const Expr& node) {
    return std::ranges::any_of(node.children, [&](const ExprPtr& child) {
        return child &&
               (contains_user_order(child->type.oid) || contains_user_order(node.type.oid));
    });
}

}  // namespace aerolith

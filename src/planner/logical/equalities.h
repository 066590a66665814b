#pragma once

#include "functions/registry.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"

namespace aerolith {

/// Returns whether the condition is a built-in `x = y` from which, with `y = z`, `x = z` follows.
/// That rules out comparisons between date and time types, which depend on the time zone.
inline bool is_transitive_equality(const Expr& condition) {
    if (!is_equality_call(condition) || condition.call().function->routine) return false;
    const Type left = condition.children[0]->type, right = condition.children[1]->type;
    return equality_implies_identity(left) &&
           (left.oid == right.oid || compare_as_integers(left.oid, right.oid));
}

/// Returns the condition that two values are equal. Returns null if they are the same expression or
/// if no built-in operator takes their types.
inline ExprPtr make_equality_test(const Expr& one, const Expr& other) {
    if (same_expr(one, other) ||
        !Registry::instance().find_operator("=", one.type.oid, other.type.oid))
        return nullptr;
    return make_comparison("=", one.clone(), other.clone());
}

}  // namespace aerolith

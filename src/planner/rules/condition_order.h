#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// A condition that is being pushed down a plan.
struct PushedCondition {
    ExprPtr expr;
    /// The nesting depth of the query that the condition was written in, counted from the outermost. A condition that
    /// can fail may be evaluated only after the conditions of deeper levels have passed:
    ///   SELECT * FROM (SELECT v FROM t WHERE is_number) s WHERE v::int > 1
    int level = 0;
};

/// Returns whether evaluating the condition may raise an error for some values of the columns that it reads.
bool may_fail(const Expr& condition);

/// Returns whether evaluating the condition may raise any error. Unlike may_fail(), also counts subexpressions that
/// read no column: their error depends on no row, but reveals that some row has passed the earlier conditions.
/// It also counts errors that only an attacker would provoke, such as a concatenation that exceeds the size limit.
bool may_raise(const Expr& condition);

/// Returns whether the expression can be evaluated anywhere and for any row with no effect other than its value: it
/// cannot fail, is not volatile and calls no user-defined function.
bool is_harmless(const Expr& condition);
/// Returns whether the top node of an expression cannot fail and calls no user-defined function. Ignores its children.
bool is_harmless_node(const Expr& node);

/// Returns the branches of an OR, each as a list of conjuncts. Any other condition yields a single branch.
std::vector<std::vector<ExprPtr>> split_disjunction(const Expr& condition);
/// Returns the OR of the branches `arms`, each of which is a list of conjuncts. The inverse of split_disjunction().
ExprPtr disjunction(std::vector<std::vector<ExprPtr>> arms);

/// Returns the conditions in evaluation order: from the innermost query outwards, and cheapest first within a level, as
/// in PostgreSQL. Conditions that cannot fail are ordered by cost alone.
std::vector<ExprPtr> in_order(std::vector<PushedCondition> conditions);

}  // namespace aerolith

#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// A condition on its way down a plan.
struct PushedCondition {
    ExprPtr expr;
    /// Of the query it was written in, counted from the outermost. What stands further inside has
    /// to hold before another one may be asked that could fail:
    ///   SELECT * FROM (SELECT v FROM t WHERE is_number) s WHERE v::int > 1
    int level = 0;
};

/// Whether evaluating it may raise an error for some values of the columns it reads.
bool may_fail(const Expr& condition);

/// Like may_fail(), but also counts parts that read no column. Their error depends on no row, but it
/// reveals that some row has passed the conditions before them.
bool may_raise(const Expr& condition);

/// Whether it may be asked anywhere, and of any row, with nothing but its value to show for it.
bool is_harmless(const Expr& condition);
/// The same for the top node of an expression, whatever its children are.
bool is_harmless_node(const Expr& node);

/// The conditions that each arm of an OR is the AND of; of another condition there is one arm.
std::vector<std::vector<ExprPtr>> split_disjunction(const Expr& condition);
/// The OR of the ANDs.
ExprPtr disjunction(std::vector<std::vector<ExprPtr>> arms);

/// In the order to evaluate them in: from the innermost query outwards, and cheap ones first, as
/// PostgreSQL does. Those that cannot fail go where they cost least.
std::vector<ExprPtr> in_order(std::vector<PushedCondition> conditions);

}  // namespace aerolith

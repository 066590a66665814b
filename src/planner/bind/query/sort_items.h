#pragma once

#include "common/result.h"
#include "parser/ast/sort.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Returns a sort key on `expr` with the direction and NULLS ordering of `item`. Fails with 42809 or 0A000
/// if USING names another operator than <, >, ~<~ or ~>~.
Result<SortKey> make_sort_key(const ast::SortItem& item, ExprPtr expr);

/// Fails with 42883 at `location` if the type of `expr` has no ordering operator.
Status check_ordered_type(const Expr& expr, int location);
/// Fails with 42883 at `location` if `type` has no equality operator, which DISTINCT, UNION and GROUP BY need.
Status check_comparable_type(Oid type, int location);

}  // namespace aerolith

#pragma once

#include "common/result.h"
#include "parser/ast/sort.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// The direction and the place of NULLs that an ORDER BY item asks for, over its bound expression.
Result<SortKey> make_sort_key(const ast::SortItem& item, ExprPtr expr);

/// 42883 at `location` when values of the expression's type have no order.
Status check_ordered_type(const Expr& expr, int location);
/// The same where they cannot be told apart either: DISTINCT, UNION, GROUP BY.
Status check_comparable_type(Oid type, int location);

}  // namespace aerolith

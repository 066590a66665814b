#pragma once

#include "planner/bind/collation/keys.h"
#include "planner/logical/operators.h"

// Makes calls of functions, operators and aggregates follow the collation of their arguments. These functions fail with
// 0A000 for an operation that does not support a nondeterministic collation, and with 42P22 if the operation needs a
// collation that is indeterminate.
namespace aerolith {

/// Rewrites a function call, an operator, ANY, ALL, GREATEST or LEAST. Leaves other expressions unchanged.
Status collate_call(ExprPtr& call, const DerivedCollation& arguments, const CollationKeys& keys);
Status collate_call(SetFunctionItem& call, const DerivedCollation& arguments,
                    const CollationKeys& keys);

/// Rewrites the DISTINCT and ORDER BY of an aggregate call. `arguments` and `order` have one collation for each
/// argument and sort key.
Status collate_aggregate(Expr& call, std::span<const DerivedCollation> arguments,
                         std::span<const DerivedCollation> order, const CollationKeys& keys);

/// Returns whether the expression calls the aggregate or window function min() or max() of PostgreSQL or citext.
bool is_min_or_max(const Expr& call);

}  // namespace aerolith

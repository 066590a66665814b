#pragma once

#include "common/result.h"
#include "parser/ast/sort.h"
#include "planner/logical/operator_order.h"

namespace aerolith {

class BindContext;

/// Returns a sort key on `expr` with the direction and NULLS ordering of `item`. Fails with 42883 if the type has no
/// order, and with 42809 if USING names an operator that is not `<` or `>` of a B-tree class.
Result<SortKey> make_sort_key(BindContext& context, const ast::SortItem& item, ExprPtr expr);

/// Returns the key by which DISTINCT or PARTITION BY compares `value`. As in PostgreSQL, an ordering operator for the
/// same value in `order` also determines its equality.
ExprPtr equality_key(ExprPtr value, const std::vector<SortKey>& order);
/// Fails with 0A000 if the operator of `key` would give `construct` another equality than that of the type.
Status require_type_equality(BindContext& context, const SortKey& key, std::string_view construct);

/// Fails with 42883 at `location` if `type` has no equality operator, which DISTINCT, UNION and GROUP BY need.
Status check_comparable_type(Oid type, int location);

}  // namespace aerolith

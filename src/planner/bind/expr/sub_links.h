#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds subqueries in expressions: EXISTS, IN, ANY, ALL, ARRAY, and scalar and row subqueries.
namespace aerolith {

class BindContext;
class Scope;

Result<ExprPtr> bind_sub_link(BindContext& context, const ast::SubLink& link, const Scope& scope,
                              ExprPlace place);
/// Binds `query` as a scalar subquery that returns its columns as one record, and appends their types to `types`. Fails
/// with 42601 unless it has exactly `columns` columns.
Result<ExprPtr> bind_row_of_query(BindContext& context, const ast::SelectStatement& query,
                                  std::size_t columns, const Scope& scope, ExprPlace place,
                                  int location, std::vector<Type>& types);
/// Binds a comparison of a row with a subquery, such as (a, b) = (SELECT ...).
Result<ExprPtr> bind_row_sub_link_comparison(BindContext& context, std::string_view name,
                                             const ast::RowExpr& left, const ast::SubLink& right,
                                             const Scope& scope, ExprPlace place, int location);

}  // namespace aerolith

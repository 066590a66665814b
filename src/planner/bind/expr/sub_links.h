#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Queries in expressions: EXISTS, IN, ANY, ARRAY, and those that are one value or one row.
namespace aerolith {

class BindContext;
class Scope;

Result<ExprPtr> bind_sub_link(BindContext& context, const ast::SubLink& link, const Scope& scope,
                              ExprPlace place);
/// A query of several columns as one row value.
Result<ExprPtr> bind_row_of_query(BindContext& context, const ast::SelectStatement& query,
                                  std::size_t columns, const Scope& scope, ExprPlace place,
                                  int location, std::vector<Type>& types);
Result<ExprPtr> bind_row_sub_link_comparison(BindContext& context, std::string_view name,
                                             const ast::RowExpr& left, const ast::SubLink& right,
                                             const Scope& scope, ExprPlace place, int location);

}  // namespace aerolith

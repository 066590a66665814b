#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/bind/query/select_output.h"

/// ORDER BY, LIMIT and OFFSET.
namespace aerolith {

class BindContext;
class Scope;
struct SelectLevel;

/// ORDER BY and DISTINCT ON: an ordinal, an output name, or any expression, which then becomes a
/// hidden target.
Result<ExprPtr> bind_order_item(BindContext& context, const ast::Expr& syntax, SelectLevel& level,
                                ExprPlace place, std::string_view clause);
Result<std::vector<SortKey>> bind_order_by(BindContext& context, ast::List<ast::SortItem> items,
                                           SelectLevel& level);
/// Nothing without keys.
void plan_sort(std::vector<SortKey> keys, LogicalPtr& plan);
/// What FETCH ... WITH TIES compares.
std::vector<SortKey> keys_of_ties(const ast::SelectStatement& select,
                                  const std::vector<SortKey>& order);
Status apply_limit(BindContext& context, const ast::SelectStatement& select, LogicalPtr& plan,
                   std::vector<SortKey> ties, const Scope& scope);
/// Over VALUES and set operations: only result columns may be named.
Status apply_order_and_limit(BindContext& context, const ast::SelectStatement& select,
                             SelectOutput& output, const Scope* outer);

}  // namespace aerolith

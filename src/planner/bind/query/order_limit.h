#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/bind/query/select_output.h"

// Binds ORDER BY, LIMIT and OFFSET.
namespace aerolith {

class BindContext;
class Scope;
struct SelectLevel;

/// Returns the 1-based position in ORDER BY 2, or 0 if `expr` is not a constant.
Result<std::size_t> ordinal_of(const ast::Expr& expr, std::size_t count, std::string_view clause);

/// Binds an item of ORDER BY or DISTINCT ON and returns a reference to its target. The item is a position, an output
/// column name or an expression; an expression that is not in the select list is added as a hidden target.
Result<ExprPtr> bind_order_item(BindContext& context, const ast::Expr& syntax, SelectLevel& level,
                                ExprPlace place, std::string_view clause);
Result<std::vector<SortKey>> bind_order_by(BindContext& context, ast::List<ast::SortItem> items,
                                           SelectLevel& level);
/// Adds a sort on top of `plan`. Does nothing if `keys` is empty.
void plan_sort(std::vector<SortKey> keys, LogicalPtr& plan);
/// Returns a copy of `order` if the query has FETCH ... WITH TIES; otherwise an empty list.
std::vector<SortKey> keys_of_ties(const ast::SelectStatement& select,
                                  const std::vector<SortKey>& order);
Status apply_limit(BindContext& context, const ast::SelectStatement& select, LogicalPtr& plan,
                   std::vector<SortKey> ties, const Scope& scope);
/// Applies ORDER BY and LIMIT to VALUES or a set operation, where ORDER BY can reference only result columns.
Status apply_order_and_limit(BindContext& context, const ast::SelectStatement& select,
                             SelectOutput& output, const Scope* outer);

}  // namespace aerolith

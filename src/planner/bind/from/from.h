#pragma once

#include "parser/ast/table_ref.h"
#include "planner/logical/expr.h"

// Binds the FROM clause. Each item yields a plan and adds its table to the scope.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;

/// Returns the cross join of all items in `from`, or LogicalEmpty if there are none.
Result<LogicalPtr> bind_from(BindContext& context, ast::List<const ast::TableRef*> from,
                             Scope& scope);
Result<LogicalPtr> bind_table_ref(BindContext& context, const ast::TableRef& ref, Scope& scope);
/// Adds `table` to `scope` and makes its columns visible, renamed as `alias` specifies. Fails with 42712 for a
/// duplicate table name.
Status add_table(ScopeTable table, const ast::Alias& alias, Scope& scope);

}  // namespace aerolith

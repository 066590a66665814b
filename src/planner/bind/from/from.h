#pragma once

#include "parser/ast/table_ref.h"
#include "planner/logical/expr.h"

/// FROM: each item gives a plan, and adds its table to the scope.
namespace aerolith {

class BindContext;
class Scope;
struct ScopeTable;

Result<LogicalPtr> bind_from(BindContext& context, ast::List<const ast::TableRef*> from,
                             Scope& scope);
Result<LogicalPtr> bind_table_ref(BindContext& context, const ast::TableRef& ref, Scope& scope);
/// Makes its columns visible, under the names that `alias` gives them.
Status add_table(ScopeTable table, const ast::Alias& alias, Scope& scope);

}  // namespace aerolith

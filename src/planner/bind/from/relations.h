#pragma once

#include "catalog/catalog.h"
#include "parser/ast/table_ref.h"
#include "planner/logical/expr.h"

// Binds a name in FROM, which may refer to a WITH query, a trigger's transition table, a system table, a view, a
// sequence or a table.
namespace aerolith {

class BindContext;
class Scope;

/// Returns a scan of `table` and appends it to `scope.tables`. Its columns become visible only with add_table() or
/// name_last_table().
LogicalPtr scan_table(BindContext& context, const RelationPtr& table, std::string_view alias,
                      Scope& scope);
/// Binds `ref` and makes it visible in `scope`. If `ref` is the target of a data-modifying statement, `target` is its
/// OID; views and children are then not expanded, and SELECT is not required.
Result<LogicalPtr> bind_relation_ref(BindContext& context, const ast::RelationRef& ref,
                                     Scope& scope, Oid target = kInvalidOid);
/// Fails with 55000 if the setting restrict_nonsystem_relation_kind forbids access to views.
Status check_views_allowed(BindContext& context, const RelationDescriptor& view);
/// Returns the plan of the view's query and appends the view to `scope.tables`, like scan_table().
Result<LogicalPtr> scan_view(BindContext& context, const RelationPtr& view, std::string_view alias,
                             Scope& scope);
/// Makes the table most recently appended to `scope` visible, under the aliases in `ref` and, inside a stored
/// definition, the column names that it recorded. `relation` is null for a system table.
Status name_last_table(BindContext& context, const RelationDescriptor* relation,
                       const ast::RelationRef& ref, Scope& scope);

}  // namespace aerolith

#pragma once

#include "catalog/catalog.h"
#include "parser/ast/table_ref.h"
#include "planner/logical/expr.h"

/// A name in FROM: a WITH query, a function's transition table, a system table, a view, a
/// sequence or a table.
namespace aerolith {

class BindContext;
class Scope;

/// Appends the table to those of the scope; add_table() makes it visible.
LogicalPtr scan_table(BindContext& context, const RelationPtr& table, std::string_view alias,
                      Scope& scope);
/// `target`: the name is of this relation, which is to be changed, not read.
Result<LogicalPtr> bind_relation_ref(BindContext& context, const ast::RelationRef& ref,
                                     Scope& scope, Oid target = kInvalidOid);
Status check_views_allowed(BindContext& context, const RelationDescriptor& view);
/// Appends the view to the tables of the scope, like scan_table().
Result<LogicalPtr> scan_view(BindContext& context, const RelationPtr& view, std::string_view alias,
                             Scope& scope);
/// Makes the table that was appended last visible, under the names that `ref` and the symbol table
/// give it. `relation` is null for a system table.
Status name_last_table(BindContext& context, const RelationDescriptor* relation,
                       const ast::RelationRef& ref, Scope& scope);

}  // namespace aerolith

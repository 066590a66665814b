#pragma once

#include "catalog/bound_tree.h"
#include "planner/bind/bound_statement.h"
#include "planner/deparse/query_record.h"

// Binds stored definitions in the form that Deparser prints. The results cannot be executed. The caller must already
// be recording or replaying the definition's symbols (see Symbols), and must keep the syntax tree alive while it uses
// the result.
namespace aerolith {

class BindContext;
class Scope;

/// Binds an expression for deparsing. The columns of `table` get the ids from numbered_row().
Result<ExprPtr> bind_for_display(BindContext& context, const BoundTree& tree, const ast::Expr& root,
                                 const RelationDescriptor* table);

/// Binds a statement for deparsing. For a rule action, `table` is the rule's table. Returns null for NOTIFY, which has
/// nothing to bind.
Result<std::shared_ptr<const QueryRecord>> bind_for_display(BindContext& context,
                                                            const BoundTree& tree,
                                                            const ast::Statement& root,
                                                            const RelationDescriptor* table);

/// Binds INSERT, UPDATE, DELETE or MERGE as written, without applying views, rules or defaults. Afterwards
/// FormRecorder::last() returns its record. `outer` is the scope with a rule's OLD and NEW, or null.
Result<BoundStatement> record_change(BindContext& context, const ast::Statement& statement,
                                     const Scope* outer);

}  // namespace aerolith

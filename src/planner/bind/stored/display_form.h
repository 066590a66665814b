#pragma once

#include "catalog/bound_tree.h"
#include "planner/bind/bound_statement.h"
#include "planner/deparse/query_record.h"

/// Binds trees in the form that deparse/ prints. The results cannot be executed. The caller has
/// started recording or replaying the tree, and keeps the syntax alive while it uses the result.
namespace aerolith {

class BindContext;
class Scope;

/// Columns of `table` have the ids of numbered_row().
Result<ExprPtr> bind_for_display(BindContext& context, const BoundTree& tree, const ast::Expr& root,
                                 const RelationDescriptor* table);

/// `table` is the table of a rule. Returns null for NOTIFY, which has nothing to bind.
Result<std::shared_ptr<const QueryRecord>> bind_for_display(BindContext& context,
                                                            const BoundTree& tree,
                                                            const ast::Statement& root,
                                                            const RelationDescriptor* table);

/// Binds INSERT, UPDATE, DELETE or MERGE as written, without applying views, rules or defaults. The
/// record is FormRecorder::last() afterwards. `outer` has OLD and NEW of a rule, or is null.
Result<BoundStatement> record_change(BindContext& context, const ast::Statement& statement,
                                     const Scope* outer);

}  // namespace aerolith

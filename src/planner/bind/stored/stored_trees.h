#pragma once

#include <vector>

#include "catalog/bound_tree.h"
#include "planner/bind/bind_environment.h"
#include "planner/bind/bound_statement.h"

// Turns definitions stored in the catalog (BoundTree) into expressions and plans. Names are resolved from the tree's
// symbol table. Views, policies, rules, inheritance and privileges use their current definitions.
namespace aerolith {

class BindContext;
class Scope;

/// Binds an expression stored in the catalog over `row`, which holds columns of `table`; `table` is null if the
/// expression has no columns. The result has the tree's target type, without its type modifier.
Result<ExprPtr> bind_stored(BindContext& context, const BoundTree& tree,
                            const RelationDescriptor* table, const std::vector<ScanColumn>& row);

/// Binds the query of a view or a statement of a routine.
Result<BoundStatement> bind_stored_statement(const BoundTree& tree, BindEnvironment& environment);

/// Binds a trigger condition or a domain check as a SELECT of that one expression. The parameters
/// are the live columns of OLD and then those of NEW, or the domain's VALUE. If reads_row_version(), the
/// kSystemColumns of OLD and of NEW follow.
Result<BoundStatement> bind_stored_condition(const BoundTree& tree, const RelationDescriptor& table,
                                             BindEnvironment& environment);

/// Returns the pseudo-table that a domain's CHECK constraints see, with the single column VALUE.
RelationDescriptor domain_row(const TypeDescriptor& domain);

/// The offset that numbered_row() is given for the columns of NEW, so that their ids differ from those of OLD.
inline constexpr ColumnId kNewRowOffset = 1 << 16;
/// Returns the live columns of `table`, each with its number plus `offset` as its id.
std::vector<ScanColumn> numbered_row(const RelationDescriptor& table, ColumnId offset = 0);

/// Returns a scope with OLD, NEW or both, whichever the tree of a trigger or rule can reference.
Scope& old_and_new(BindContext& context, const BoundTree& tree, const RelationDescriptor& table);

/// Binds `root`, the syntax tree of the stored expression `tree`, over the columns `row` of `table`.
/// REQUIRES: the caller is recording or replaying the symbols of `tree`.
Result<ExprPtr> bind_root(BindContext& context, const BoundTree& tree, const ast::Expr& root,
                          const RelationDescriptor* table, const std::vector<ScanColumn>& row);

}  // namespace aerolith

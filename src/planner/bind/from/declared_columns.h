#pragma once

#include "planner/bind/from/relations.h"

// Scans of relations without stored rows, built from their declared columns. Like scan_table(), the functions append
// the relation to `scope.tables`.
namespace aerolith {

/// Fills `outputs`, the columns of `rows`, and returns a projection that gives them their collations.
LogicalPtr with_declared_columns(BindContext& context, const RelationPtr& relation, LogicalPtr rows,
                                 std::vector<OutputColumn>& outputs, std::string_view alias,
                                 Scope& scope);
/// Returns a placeholder for a view in a statement that will not run. The view is not expanded, which
/// would take exponential time in a stack of views that each read the previous one several times.
LogicalPtr scan_unexpanded(BindContext& context, const RelationPtr& relation,
                           std::string_view alias, Scope& scope);

}  // namespace aerolith

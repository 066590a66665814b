#pragma once

#include "parser/ast/table_ref.h"
#include "planner/logical/operators.h"

// Binds JOIN with ON, USING or NATURAL.
namespace aerolith {

class BindContext;
class Scope;

/// Returns a join without conditions. It is marked lateral if `right` references columns of `left`.
LogicalPtr join_pair(JoinKind kind, LogicalPtr left, LogicalPtr right);
Result<LogicalPtr> bind_join(BindContext& context, const ast::JoinRef& ref, Scope& scope);

}  // namespace aerolith

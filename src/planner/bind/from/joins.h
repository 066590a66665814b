#pragma once

#include "parser/ast/table_ref.h"
#include "planner/logical/operators.h"

/// JOIN, with ON, USING or NATURAL.
namespace aerolith {

class BindContext;
class Scope;

/// A join without conditions; lateral when the right side reads columns of the left.
LogicalPtr join_pair(JoinKind kind, LogicalPtr left, LogicalPtr right);
Result<LogicalPtr> bind_join(BindContext& context, const ast::JoinRef& ref, Scope& scope);

}  // namespace aerolith

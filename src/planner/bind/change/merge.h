#pragma once

#include "parser/ast/merge.h"
#include "planner/bind/bound_statement.h"

// Binds MERGE as a join of the source and the target, plus the actions to apply to each joined row.
namespace aerolith {

class BindContext;

Result<BoundStatement> bind_merge(BindContext& context, const ast::MergeStatement& statement);

}  // namespace aerolith

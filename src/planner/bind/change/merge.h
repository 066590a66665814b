#pragma once

#include "parser/ast/merge.h"
#include "planner/bind/bound_statement.h"

/// MERGE: a join of source and target, and what is done to each of its rows.
namespace aerolith {

class BindContext;

Result<BoundStatement> bind_merge(BindContext& context, const ast::MergeStatement& statement);

}  // namespace aerolith

#pragma once

#include "planner/bind/bound_statement.h"

/// A whole query or data change: where binding begins.
namespace aerolith {

class BindContext;

Result<BoundStatement> bind_whole(BindContext& context, const ast::Statement& statement);

/// Completes `bound` with the tables, functions and privileges that the context has collected.
void add_uses(BindContext& context, BoundStatement& bound);

}  // namespace aerolith

#pragma once

#include "planner/bind/bound_statement.h"

// Top-level binding of a query or data-modifying statement.
namespace aerolith {

class BindContext;

/// Binds a SELECT, INSERT, UPDATE, DELETE or MERGE statement and derives its collations. Does not set
/// BoundStatement::parameters.
Result<BoundStatement> bind_top_level(BindContext& context, const ast::Statement& statement);

/// Completes `bound` with the tables, functions and privileges that the context has collected.
void add_uses(BindContext& context, BoundStatement& bound);

}  // namespace aerolith

#pragma once

#include "planner/bind/bound_statement.h"

namespace aerolith {

class BindContext;

/// Binds INSERT, UPDATE, DELETE or MERGE, including its WITH clause and the actions of rewrite rules.
Result<BoundStatement> bind_change(BindContext& context, const ast::Statement& statement);

}  // namespace aerolith

#pragma once

#include "planner/bind/bound_statement.h"

namespace aerolith {

class BindContext;

/// INSERT, UPDATE, DELETE or MERGE, with its WITH clause and with what its rules add.
Result<BoundStatement> bind_change(BindContext& context, const ast::Statement& statement);

}  // namespace aerolith

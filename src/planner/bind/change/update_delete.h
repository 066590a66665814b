#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"

/// UPDATE and DELETE of the one table that they name; FamilyBinder adds its children.
namespace aerolith {

class BindContext;

Result<BoundStatement> bind_update(BindContext& context, const ast::UpdateStatement& statement);
Result<BoundStatement> bind_delete(BindContext& context, const ast::DeleteStatement& statement);

}  // namespace aerolith

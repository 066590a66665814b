#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"

// Binds UPDATE and DELETE for the named table only. InheritanceBinder adds its children.
namespace aerolith {

class BindContext;

Result<BoundStatement> bind_update(BindContext& context, const ast::UpdateStatement& statement);
Result<BoundStatement> bind_delete(BindContext& context, const ast::DeleteStatement& statement);

}  // namespace aerolith

#pragma once

#include "parser/ast/table_ref.h"
#include "planner/logical/expr.h"

// Binds functions in FROM, including ROWS FROM and WITH ORDINALITY.
namespace aerolith {

class BindContext;
class Scope;

Result<LogicalPtr> bind_function_ref(BindContext& context, const ast::FunctionRef& ref,
                                     Scope& scope);

}  // namespace aerolith

#pragma once

#include "parser/ast/expr.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Entry point for binding expressions. Dispatches on the node kind and implements the simple kinds.
namespace aerolith {

class BindContext;
class Scope;

/// Resolves the names and types in `expr`. `place` determines which constructs are allowed. A literal or parameter in
/// the result may still have type unknown.
Result<ExprPtr> bind_expr(BindContext& context, const ast::Expr& expr, const Scope& scope,
                          ExprPlace place);

/// Binds the argument of `construct`, such as WHERE, and coerces it to boolean.
Result<ExprPtr> bind_boolean(BindContext& context, const ast::Expr& expr, const Scope& scope,
                             ExprPlace place, std::string_view construct);

}  // namespace aerolith

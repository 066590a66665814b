#pragma once

#include "parser/ast/expr.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Expressions: the switch over their kinds, and the kinds that need no file of their own.
namespace aerolith {

class BindContext;
class Scope;

Result<ExprPtr> bind_expr(BindContext& context, const ast::Expr& expr, const Scope& scope,
                          ExprPlace place);

}  // namespace aerolith

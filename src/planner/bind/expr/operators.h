#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

/// Operators, and what is written with them: AND, IN, BETWEEN, ANY, IS DISTINCT FROM.
namespace aerolith {

class BindContext;
class Scope;

Result<ExprPtr> bind_bool(BindContext& context, const ast::BoolExpr& expr, const Scope& scope,
                          ExprPlace place);
/// Returns operand IN (...) if `name` is "=", and NOT IN if it is "<>". `constants` read no column,
/// and become one array if they have a common type.
Result<ExprPtr> compare_with_list(BindContext& context, ExprPtr operand,
                                  std::vector<ExprPtr> constants, std::vector<ExprPtr> others,
                                  std::string_view name, int location);
Result<ExprPtr> bind_operator(BindContext& context, const ast::Operator& op, const Scope& scope,
                              ExprPlace place);

}  // namespace aerolith

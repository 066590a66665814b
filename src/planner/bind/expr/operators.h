#pragma once

#include "parser/ast/expressions.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds operators and the constructs built on them: AND, OR, NOT, IN, BETWEEN, ANY, ALL and IS DISTINCT FROM.
namespace aerolith {

class BindContext;
class Scope;

Result<ExprPtr> bind_bool(BindContext& context, const ast::BoolExpr& expr, const Scope& scope,
                          ExprPlace place);
/// Returns `operand IN (...)` if `name` is "=", or NOT IN if it is "<>". `constants` are the list elements that
/// reference no column; they are combined into one array if they have a common type. `others` are the remaining
/// elements.
Result<ExprPtr> compare_with_list(BindContext& context, ExprPtr operand,
                                  std::vector<ExprPtr> constants, std::vector<ExprPtr> others,
                                  std::string_view name, int location);
Result<ExprPtr> bind_operator(BindContext& context, const ast::Operator& op, const Scope& scope,
                              ExprPlace place);

}  // namespace aerolith

#pragma once

#include "parser/ast/expressions.h"
#include "planner/logical/expr.h"

/// Makes the arguments of a call those that the function takes: in its order, of its types, with
/// its defaults.
namespace aerolith {

class BindContext;
struct ResolvedCall;

/// f(a => 1, c => 2): the arguments where the function has them, defaults between.
Status order_named_arguments(BindContext& context, const ast::FunctionCall& call,
                             std::vector<ExprPtr>& arguments);
Result<std::vector<ExprPtr>> convert_arguments(BindContext& context, ResolvedCall& resolved,
                                               std::vector<ExprPtr> arguments);

}  // namespace aerolith

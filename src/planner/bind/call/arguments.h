#pragma once

#include "parser/ast/expressions.h"
#include "planner/logical/expr.h"

// Adapts the arguments of a call to the function's signature: order, types and defaults.
namespace aerolith {

class BindContext;
struct ResolvedCall;

/// Reorders the arguments of a call in named notation, such as f(a => 1, c => 2), into parameter order and fills gaps
/// with defaults. Fails with 42883 if no function has these parameter names.
Status order_named_arguments(BindContext& context, const ast::FunctionCall& call,
                             std::vector<ExprPtr>& arguments);
/// Coerces `arguments` to the resolved types, collects VARIADIC arguments into an array and appends defaults.
Result<std::vector<ExprPtr>> convert_arguments(BindContext& context, ResolvedCall& resolved,
                                               std::vector<ExprPtr> arguments);

}  // namespace aerolith

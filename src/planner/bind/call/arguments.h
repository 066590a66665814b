#pragma once

#include "parser/ast/expressions.h"
#include "planner/logical/expr.h"

// Adapts the arguments of a call to the function's signature: order, types and defaults.
namespace aerolith {

class BindContext;
struct ResolvedCall;

/// Coerces `arguments` to the resolved types, collects VARIADIC arguments into an array, and returns them in parameter
/// order with defaults added. When binding for deparsing, kNamedArgument and kOmittedArgument nodes keep the written
/// form.
Result<std::vector<ExprPtr>> convert_arguments(BindContext& context, ResolvedCall& resolved,
                                               std::vector<ExprPtr> arguments);

}  // namespace aerolith

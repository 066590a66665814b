#pragma once

#include <optional>

#include "functions/eval_context.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Evaluates an expression made of constants, the clock, settings and built-in functions. Returns nullopt for other
/// expressions, for NULL and on errors. Use the result only for estimates: a cached plan can run after the value has
/// changed.
std::optional<Value> estimated_value(const Expr& expr, EvalContext& eval);

/// Returns whether the expression calls current_setting().
bool reads_setting(const Expr& expr);

/// Returns the estimated rows of one call of the functions in FROM.
double estimated_rows(const LogicalSetFunction& op, EvalContext& eval);

}  // namespace aerolith

#pragma once

#include <optional>

#include "functions/eval_context.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Returns the present value of an expression of constants, the clock, settings and built-in
/// functions. Returns nullopt for other expressions, for NULL and on errors. A cached plan can run
/// when the value is another, so it serves only estimates.
std::optional<Value> estimated_value(const Expr& expr, EvalContext& eval);

/// Returns whether the expression calls current_setting().
bool reads_setting(const Expr& expr);

/// Returns the estimated rows of one call of the functions in FROM.
double estimated_rows(const LogicalSetFunction& op, EvalContext& eval);

}  // namespace aerolith

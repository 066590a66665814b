#pragma once

#include "executor/expression/evaluator.h"

namespace aerolith {

/// Returns whether the expression reads nothing of its input chunk. It can still be volatile.
bool is_same_for_all_rows(const Expr& expr);

/// Evaluates a condition that reads no input columns before any row is read, and returns true if it rejects every row.
/// Returns false if the evaluation fails, because the filter itself raises that error if a row reaches it.
bool is_known_false(const Expr& condition, ExecContext& context);

}  // namespace aerolith

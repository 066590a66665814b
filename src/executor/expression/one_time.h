#pragma once

#include "executor/expression/evaluator.h"

namespace aerolith {

/// Returns whether the expression reads nothing of its input chunk. It can still be volatile.
bool is_same_for_all_rows(const Expr& expr);

/// Evaluates a condition without slots ahead of the rows that it filters. Returns false on an error,
/// which the filter itself raises if a row reaches it.
bool is_known_false(const Expr& condition, ExecContext& context);

}  // namespace aerolith

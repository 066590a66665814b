#pragma once

#include "planner/logical/expr.h"

namespace aerolith {

/// Returns whether any thread on any node can evaluate `expr`: it needs only its row and the statement's parameters,
/// clock and format settings, and no other session state.
bool runs_anywhere(const Expr& expr);
bool all_run_anywhere(const std::vector<ExprPtr>& exprs);

/// Returns whether any thread on any node can parse a value of `type` from its text form.
bool parses_anywhere(Oid type);

/// Returns whether the values of all `exprs` can be converted to text without the catalog.
bool prints_no_names(const std::vector<ExprPtr>& exprs);

}  // namespace aerolith

#pragma once

#include <span>

#include "planner/logical/expr.h"

namespace aerolith {

/// Returns whether any thread on any node can evaluate `expr`: it needs only its row and the statement's parameters,
/// clock and format settings, and no other session state.
bool is_parallel_safe(const Expr& expr);
bool all_parallel_safe(const std::vector<ExprPtr>& exprs);
/// Like all_parallel_safe(), but also allows runtime constants; see runtime_constants.h.
bool can_filter_in_parallel(std::span<const ExprPtr> conditions);

/// Returns whether any thread on any node can parse a value of `type` from its text form.
bool parses_without_session(Oid type);

/// Returns whether the values of all `exprs` can be converted to text without the catalog.
bool prints_without_catalog(const std::vector<ExprPtr>& exprs);

}  // namespace aerolith

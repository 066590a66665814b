#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Returns the maximum number of rows after a row's peer group that its window function values can depend on. Returns
/// nullopt if no limit is known, or if computing a value twice could have visible effects.
std::optional<std::size_t> window_lookahead(const LogicalWindow& op);

}  // namespace aerolith

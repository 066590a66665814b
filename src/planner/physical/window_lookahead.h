#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Returns how many rows after its peers the window values of a row can depend on. Returns nullopt
/// if there is no known limit, or if computing a value twice could be observed.
std::optional<std::size_t> window_lookahead(const LogicalWindow& op);

}  // namespace aerolith

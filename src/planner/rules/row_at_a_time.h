#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Returns whether rows must pass through the plan one at a time, because a function call or trigger can observe the
/// effects of other calls:
///   INSERT INTO t SELECT nextval('s'), currval('s') FROM u
bool needs_row_at_a_time(const LogicalOp& plan);

}  // namespace aerolith

#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Returns whether at most one row of `op` has any given values, none of them NULL, in `columns`.
/// False means that this is not known.
bool is_unique_on(const LogicalOp& op, const std::set<ColumnId>& columns);

}  // namespace aerolith

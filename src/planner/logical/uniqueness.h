#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Returns true if `op` is known to produce at most one row for each combination of non-NULL values in `columns`. False
/// means unknown.
bool is_unique_on(const LogicalOp& op, const std::set<ColumnId>& columns);

}  // namespace aerolith

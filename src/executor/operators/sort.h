#pragma once

#include "executor/context.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Returns the number of leading rows that the sort must produce (LIMIT plus OFFSET), or UINT64_MAX for all.
Result<std::uint64_t> row_bound(const PhysicalSort& node, ExecContext& context);

}  // namespace aerolith

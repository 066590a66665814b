#pragma once

#include "executor/context.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// So many of its first rows are wanted; UINT64_MAX: all.
Result<std::uint64_t> row_bound(const PhysicalSort& node, ExecContext& context);

}  // namespace aerolith

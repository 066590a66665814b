#pragma once

#include "planner/incremental/incremental_query.h"

namespace aerolith {

/// Returns the 0A000 error for a construct that an incremental view cannot use.
Error not_incremental(std::string_view construct);

/// Checks the operators and expressions of a view's plan, and sets `query.sources` and `query.uses_time_zone`.
Status check_incremental_plan(const LogicalOp& plan, IncrementalQuery& query);

}  // namespace aerolith

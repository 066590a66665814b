#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Moves the conditions on outer columns from the filter at the top of a subquery's plan to `out`, leaving the plan
/// uncorrelated. Returns false, with the plan unchanged, if outer columns are also used elsewhere in it.
bool pull_correlated(LogicalPtr& plan, std::vector<ExprPtr>& out);

}  // namespace aerolith

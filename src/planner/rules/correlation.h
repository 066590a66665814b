#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Takes the conditions on outer columns out of the filters at the top of a subquery's plan; false
/// (and the plan unchanged) when the correlation lies deeper.
bool pull_correlated(LogicalPtr& plan, std::vector<ExprPtr>& out);

}  // namespace aerolith

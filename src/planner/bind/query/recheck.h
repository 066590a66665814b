#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// What the rows of a plan had to meet to come out of it, for another look at a row of which a newer
/// version came in between (PostgreSQL's EvalPlanQual). Rows of a subquery stay what they were, and
/// so do those that an outer join may miss.
std::vector<ExprPtr> conditions_to_recheck(const LogicalOp& plan);

}  // namespace aerolith

#pragma once

#include "planner/physical/path.h"

namespace aerolith {

/// Returns `x = y` for each pair of conditions `column = x AND column = y` of a scan. No row meets the conditions
/// unless all of these equalities hold. The equalities read no column of the scan and cannot fail.
std::vector<ExprPtr> required_equalities(const LogicalScan& scan, const ConditionList& conditions);

/// Returns whether the conditions require a column to equal two different constants.
bool is_contradictory(const LogicalScan& scan, const ConditionList& conditions, EvalContext& eval);

}  // namespace aerolith

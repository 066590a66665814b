#pragma once

#include "planner/physical/path.h"

namespace aerolith {

/// Returns true if every row that meets the conditions also meets `predicate`, which is immutable.
/// May return false when that cannot be proven from single comparisons with constants.
bool implies(const ConditionList& conditions, const Expr& predicate);

}  // namespace aerolith

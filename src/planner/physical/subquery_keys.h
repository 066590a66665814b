#pragma once

#include "planner/physical/plan.h"

namespace aerolith {

/// Returns the keys by which `subquery` can be hashed. The result is empty unless the subquery is uncorrelated and its
/// comparison is `a = ANY` or `(a, b, ...) = ANY` over hashable types.
/// REQUIRES: the comparison has been resolved to slots.
std::vector<SubqueryKey> subquery_keys(const PhysicalSubquery& subquery);

}  // namespace aerolith

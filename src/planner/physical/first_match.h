#pragma once

#include "planner/physical/access_path.h"

namespace aerolith {

/// Returns the fraction of the path's range that an ordered scan reads before the first matching row, if the conditions
/// are correlated with the order. For example, a scan by `id` finds the last hour's rows only at its end. Returns 0 if
/// the statistics show no such correlation.
double fraction_before_first_match(const LogicalScan& scan, const ConditionList& conditions,
                                   const AccessPath& path, bool reverse, EvalContext& eval);

}  // namespace aerolith

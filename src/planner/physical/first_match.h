#pragma once

#include "planner/physical/access_path.h"

namespace aerolith {

/// Returns the share (0 to 1) of the path's range that an ordered scan reads before the first row
/// that meets the conditions, if they are correlated with the order: a scan by `id` finds the rows
/// of the last hour at its end. Returns 0 if the statistics show no such correlation.
double share_before_first_match(const LogicalScan& scan, const ConditionList& conditions,
                                const AccessPath& path, bool reverse, EvalContext& eval);

}  // namespace aerolith

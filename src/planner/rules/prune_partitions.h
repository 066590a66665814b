#pragma once

#include "planner/physical/key_bounds.h"

namespace aerolith {

class EvalContext;

/// Returns an expression that reads no column of the partition and is true unless the partition bound contradicts the
/// conditions. REQUIRES: the scan has a partition_condition.
ExprPtr partition_gate(const LogicalScan& scan, const ConditionList& conditions, EvalContext& eval);

}  // namespace aerolith

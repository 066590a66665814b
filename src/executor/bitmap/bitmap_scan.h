#pragma once

#include "executor/operators/operator.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Returns an operator that finds row keys in one or more indexes and reads those rows in key order. REQUIRES:
/// node.search is set.
OperatorPtr make_bitmap_scan(const PhysicalScan& node, ExecContext& context);

}  // namespace aerolith

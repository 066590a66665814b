#pragma once

#include "executor/operators/operator.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Reads the rows that indexes name, in the order of the table. REQUIRES: node.search.
OperatorPtr make_bitmap_scan(const PhysicalScan& node, ExecContext& context);

}  // namespace aerolith

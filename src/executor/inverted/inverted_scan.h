#pragma once

#include "executor/operators/operator.h"

namespace aerolith {

/// Reads the rows that an inverted index names, in the order of the table. REQUIRES: node.search.
OperatorPtr make_inverted_scan(const PhysicalScan& node, ExecContext& context);

}  // namespace aerolith

#pragma once

#include "executor/operators/operators.h"

namespace aerolith {

/// Returns a streaming operator for row_number(), rank() and dense_rank(), which need only the previous row and buffer
/// nothing. Returns nullptr if the node has other calls or a frame offset.
OperatorPtr make_ranking(const PhysicalWindow& node, ExecContext& context);

}  // namespace aerolith

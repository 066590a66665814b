#pragma once

#include "executor/operators/operators.h"

namespace aerolith {

/// For row_number(), rank() and dense_rank(), which need no row but the one before, and so keep none.
/// Null: the node has other calls.
OperatorPtr make_ranking(const PhysicalWindow& node, ExecContext& context);

}  // namespace aerolith

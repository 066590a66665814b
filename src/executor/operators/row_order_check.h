#pragma once

#include "executor/operator.h"
#include "planner/nodes/sort.h"

namespace aerolith {

/// Returns whether a sort has an anonymous record as a key, whose fields the binder cannot check.
bool needs_row_order_check(const PhysicalSort& node);

/// Makes `sort`, the operator of `node`, fail with 42883 if the order of two of its rows depends on a record field that
/// has no order. As in PostgreSQL, such a field is harmless if earlier fields or keys differ.
OperatorPtr with_row_order_check(OperatorPtr sort, const PhysicalSort& node, ExecContext& context);

}  // namespace aerolith

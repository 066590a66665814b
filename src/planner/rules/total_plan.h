#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

// A plan or expression is total if it cannot fail for any input. It can then safely run for rows that the original
// query would never evaluate.

/// Returns whether the aggregate is built in, independent of input order, and returns NULL (0 for count) for empty
/// input.
bool is_plain_aggregate(const AggregateFunction& function);
bool is_count(const AggregateItem& item);

/// Returns whether the operator's own expressions cannot fail for any input. Does not inspect its children.
bool has_total_expressions(const LogicalOp& op);
/// Returns whether the plan `op` cannot fail for any input. `left` is a plan that runs in any case. A scan of a WITH
/// query qualifies only if `left` also reads it, because the first reader computes it in full.
bool is_total_plan(const LogicalOp& op, const LogicalOp& left);

}  // namespace aerolith

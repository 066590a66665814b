#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

// Total: it has a result for all input, so that it may run for rows that nobody asks for.

/// Built in, blind to the order of its input, and of no rows NULL, or 0 if it counts.
bool is_plain_aggregate(const AggregateFunction& function);
bool is_count(const AggregateItem& item);

/// Of the operator's own expressions.
bool has_total_expressions(const LogicalOp& op);
/// `left`: what runs anyway. A WITH query is computed whole for the first who reads it.
bool is_total_plan(const LogicalOp& op, const LogicalOp& left);

}  // namespace aerolith

#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Removes from the scans the statistics whose estimates would confirm guesses about parts of hidden values: those of
/// terms, paths, expressions and shapes. The statistics of whole values remain, as for PostgreSQL's leakproof operators.
/// Affects the scans below a barrier filter, or all scans if the statement reads a security barrier view.
void restrict_statistics(LogicalOp& plan, bool has_barrier_view);

}  // namespace aerolith

#pragma once

#include "functions/eval_context.h"
#include "planner/nodes/hash_join.h"

namespace aerolith {

/// Returns whether the source of `pipeline` reads a whole hash-sharded table, and so can be divided by hash slots.
bool is_divisible_by_slots(const PhysicalNode& pipeline);

/// Returns whether the join can and should be a colocated join (PhysicalHashJoin::is_colocated).
/// REQUIRES: the joins below it are already marked.
bool should_colocate(const PhysicalHashJoin& join, EvalContext& eval);

}  // namespace aerolith

#pragma once

#include <span>

#include "planner/bind/partition_choice.h"
#include "planner/logical/operators.h"

namespace aerolith {

class EvalContext;

/// Prunes partitions for a statement that is bound twice (see PartitionChoice). Derives from `plan`, the result of the
/// first pass, the partitions that the second pass must bind, and records them in `choice`. If `values` is not empty,
/// the choice is valid only for these parameter values. Evaluates immutable functions, so the caller must have checked
/// the statement's privileges.
void choose_partitions(LogicalPtr plan, std::span<const Value> values, const Catalog& catalog,
                       EvalContext& eval, PartitionChoice& choice);

}  // namespace aerolith

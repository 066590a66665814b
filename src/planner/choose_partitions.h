#pragma once

#include <span>

#include "planner/bind/partition_choice.h"
#include "planner/logical/operators.h"

namespace aerolith {

class EvalContext;

/// Prepares `choice` for the second pass from the plan of the first. If `values` is not empty, the
/// choice holds only for these parameter values. Evaluates immutable functions, so the caller must
/// have checked the statement's privileges.
void choose_partitions(LogicalPtr plan, std::span<const Value> values, const Catalog& catalog,
                       EvalContext& eval, PartitionChoice& choice);

}  // namespace aerolith

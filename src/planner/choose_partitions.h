#pragma once

#include <span>

#include "planner/bind/partition_choice.h"
#include "planner/logical/operators.h"

namespace aerolith {

class EvalContext;

/// Partition pruning between the two binding passes: records in `choice` the partitions that the second pass must bind,
/// based on the plan from the first pass. If `values` is not empty, the choice is valid only for these parameter
/// values. Evaluates immutable functions, so the caller must have checked the statement's privileges.
void choose_partitions(LogicalPtr plan, std::span<const Value> values, const Catalog& catalog,
                       EvalContext& eval, PartitionChoice& choice);

}  // namespace aerolith

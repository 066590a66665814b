#pragma once

#include "executor/operator.h"
#include "planner/nodes/aggregate.h"

namespace aerolith {

/// Runs an aggregation whose groups do not fit in one hash table on parallel workers. The workers first partition the
/// input by the hash of the group keys, and then each aggregates whole partitions, so no states are combined. Returns
/// false, with nothing pushed, if the input cannot be split.
Result<bool> run_partitioned_aggregate(const PhysicalAggregate& node, ExecContext& context,
                                       PushTarget& target);

}  // namespace aerolith

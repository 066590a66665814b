#pragma once

#include "planner/physical/parallel.h"

namespace aerolith {

/// Returns whether a hash table of `rows` rows with these types is likely to fit in work_mem * hash_mem_multiplier.
bool fits_hash(double rows, const std::vector<Type>& types, EvalContext& eval);

/// Adds exchanges below the hash joins of a pipeline that could not otherwise run in parallel: those whose hash table
/// does not fit in memory, and right and full joins. A join is partitioned only if both its sides can run in parallel.
/// A join whose sides are already sharded by its keys becomes a colocated join instead, whatever its size.
void partition_joins(PhysicalNode& pipeline, EvalContext& eval);
/// Undoes partition_joins().
void unpartition_joins(PhysicalNode& pipeline);

}  // namespace aerolith

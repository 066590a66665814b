#pragma once

#include "executor/joins/hash_join_table.h"

namespace aerolith {

/// Runs the right (build) side of a join into a hash table. Parallel workers may share the table if none of it was
/// spilled. REQUIRES: the join is not RIGHT or FULL.
Result<std::unique_ptr<HashJoinBuild>> build_hash_join(const PhysicalHashJoin& node,
                                                       ExecContext& context);

}  // namespace aerolith

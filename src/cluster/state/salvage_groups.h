#pragma once

#include "cluster/state/salvage.h"

namespace aerolith {

/// Returns whether the store has the rows of a commit group as of the group's applied index.
Result<bool> stores_group_rows(MvccStore& store, std::uint64_t group);

/// Rolls a store with commit groups back to the node's recovery point, and erases the records of the groups. Sets
/// `salvaged.commit` to that point, and adds the keys that may lack commits up to it to `salvaged.missing`; their rows
/// stay. Without a valid point, nothing is rolled back, and all keys of commit groups count as missing.
/// REQUIRES: all logs are applied, and `salvaged.commit` is the newest commit of the system group.
Status salvage_commit_groups(MvccStore& store, const std::optional<RecoveryPoint>& point,
                             SalvagedLog& salvaged);

}  // namespace aerolith

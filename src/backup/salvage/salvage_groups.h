#pragma once

#include "backup/salvage/salvage.h"
#include "cluster/replica/raft_storage.h"

namespace aerolith {

/// Returns whether the store has the rows of a commit group as of the group's applied index.
Result<bool> stores_group_rows(MvccStore& store, std::uint64_t group);

/// Decides the commits after the node's recovery point, and erases the records of the groups. Rolls back from the first
/// broken transaction on, or from the first uncertain one unless `keeps_uncertain`; see Certainty. Sets `salvaged.commit`
/// to the resulting time, and adds the keys that may lack commits up to it to `salvaged.missing`; their rows stay.
/// Without a valid point, nothing is rolled back, and all keys of commit groups count as missing.
/// REQUIRES: all logs are applied, and `salvaged.commit` is the newest commit of the system group.
Status salvage_commit_groups(MvccStore& store, const std::map<std::uint64_t, RecoveredLog>& logs,
                             const std::optional<RecoveryPoint>& point, bool keeps_uncertain,
                             SalvagedLog& salvaged);

}  // namespace aerolith

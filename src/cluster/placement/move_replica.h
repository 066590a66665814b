#pragma once

#include "cluster/placement/group_plan.h"
#include "cluster/shards/shard_assignment.h"

namespace aerolith {

/// Changes `placement` so that node `to` stores the rows of `keys` instead of node `from`. The rows, their indexes and
/// colocated rows go to a group with the resulting members. If there is none, their own group changes its members.
/// Fails with 55000 if `from` has no such rows, or if `to` cannot take them.
Status move_replica(GroupPlacement& placement, const KeySpan& keys, RaftNode from, RaftNode to,
                    const PlacementMembers& nodes);

}  // namespace aerolith

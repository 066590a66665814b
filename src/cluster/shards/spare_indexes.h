#pragma once

#include "cluster/shards/group_directory.h"
#include "storage/mvcc/spare_index_ids.h"

namespace aerolith {

/// Returns `shards` with the unused spare indexes in a group that shares the fewest nodes with the group of the other
/// unused indexes. Changes nothing if all groups with the default policy have the same nodes, or one of the two is down.
std::vector<Shard> with_spare_indexes_placed(std::vector<Shard> shards,
                                             const GroupDirectory& directory);

}  // namespace aerolith

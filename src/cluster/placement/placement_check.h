#pragma once

#include "cluster/commands/set_group_placement.h"

namespace aerolith {

/// Returns whether every node can run with the group directory, index rules and shard map that result from applying
/// `change` to the store. An error means that the store has failed. Takes time in proportion to the number of shards.
Result<bool> is_valid_placement(MvccStore& store, const SetGroupPlacement& change);

}  // namespace aerolith

#pragma once

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// Returns `shards` with at most one shard, and those colocated with it, moved from the fullest of the `count` commit
/// groups to the emptiest. `bytes` has the size of each shard. Only shards from automatic splits move, and only if the
/// groups differ by at least `min_gap` bytes and by twice the size of what moves.
std::vector<Shard> balance_groups(std::uint32_t count, std::vector<Shard> shards,
                                  std::span<const std::uint64_t> bytes, std::uint64_t min_gap);

}  // namespace aerolith

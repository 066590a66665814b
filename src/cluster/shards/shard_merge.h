#pragma once

#include <set>

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// Merges the shard at position `at` into the previous one. Does nothing if that would extend the system shard.
void merge_with_previous(std::vector<Shard>& shards, std::size_t at);

/// Returns the start keys of the shards that begin inside `prefix`, excluding `prefix` itself.
std::vector<std::string> inner_boundaries(const std::vector<Shard>& shards,
                                          std::string_view prefix);

/// Returns `key`, followed by the corresponding shard boundaries of colocated tables, which must be removed with it.
std::vector<std::string> colocated_boundaries(const std::vector<Shard>& shards,
                                              std::string_view key);

/// Given the weight of each of a run of adjacent key ranges, returns the positions of those to merge into their
/// predecessors so that `count` ranges remain. Greedily merges the adjacent pair with the lowest total weight.
std::vector<std::size_t> choose_merges(std::vector<std::uint64_t> weights, std::size_t count);

/// Adds an automatic boundary at the end of an index, if a shard starts in the index and extends beyond it.
void cut_after_index(std::vector<Shard>& shards, std::uint32_t index);

/// Returns the map without the shards of a dropped index. The index's key range goes to a neighbouring shard that is
/// not dedicated to one table, or else to the group in which new tables start.
std::vector<Shard> without_index(std::vector<Shard> shards, std::uint32_t index);

/// Returns the map without the shards that lie between `dropped` indexes and contain none of the `live` ones. Unlike
/// without_index(), this also removes the shards that a clone has for several indexes and the unused ids between them.
/// REQUIRES: there are commit groups.
std::vector<Shard> without_abandoned_shards(std::vector<Shard> shards,
                                            const std::set<std::uint32_t>& dropped,
                                            const std::set<std::uint32_t>& live);

}  // namespace aerolith

#pragma once

#include <functional>
#include <set>

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// A request to start a shard at `key`, and how to choose the shard's Raft group.
struct ShardStart {
    enum class Group : std::uint8_t {
        kNew = 0,   ///< the emptiest commit group; an existing shard keeps its group
        kOwn = 1,   ///< the emptiest commit group, even for an existing shard
        kLike = 2,  ///< the group of the shard that contains the key `like`
        kSame = 3,  ///< the group of the shard being split; only marks the end of a range
        kNone = 4,  ///< removes the boundary: the shard is merged into the previous one
    };
    Group group = Group::kNew;
    std::string_view key;
    std::string_view like;

    void fields(auto& archive) { archive(group, key, like); }
};

/// Neighbouring shards go to different groups, unless each group would get more than this many at once. A run of shards
/// in one group costs one handover and one route, however many shards it has.
inline constexpr std::size_t kMaxRunsPerGroup = 32;

/// Every node keeps the shard map in memory, so a longer boundary is replaced by its prefix.
inline constexpr std::size_t kMaxBoundaryBytes = 1024;

/// Returns whether the placement of an index allows its keys in a group.
using AcceptsIndex = std::function<bool(std::uint64_t group, std::uint32_t index)>;

/// Returns `shards` with `starts` applied in order. Without commit groups, all shards stay in the system group. The
/// emptiest group is not among those that are `down`, `accepts` the index if that is given, has the fewest shards of
/// the index, and then the fewest overall.
/// Shards that were automatically split off a shard move with it, unless `is_automatic` marks this change as automatic
/// too. Fails with 22023 for a key in the system shard, and with 54000 if there would be more than kMaxShards shards.
Result<std::vector<Shard>> place_shards(std::vector<Shard> shards,
                                        std::span<const ShardStart> starts,
                                        bool is_automatic = false,
                                        const std::set<std::uint64_t>& down = {},
                                        const AcceptsIndex& accepts = {});

/// Returns whether all keys of the shard belong to one index.
bool is_within_index(const Shard& shard);
/// Returns whether two shards can belong to colocated tables: they have the same group and the same key range within their
/// indexes. REQUIRES: is_within_index(one).
bool is_colocated(const Shard& one, const Shard& other);
/// Returns the keys at which possibly colocated shards are split when a shard is split at `key`.
std::vector<std::string> colocated_split_keys(const std::vector<Shard>& shards,
                                              std::string_view key);

}  // namespace aerolith

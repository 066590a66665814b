#pragma once

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// A request to start a shard at `key`, and how to choose the shard's Raft group.
struct ShardStart {
    enum class Group : std::uint8_t {
        kNew = 0,   ///< a dedicated Raft group; an existing shard keeps its group
        kOwn = 1,   ///< a dedicated group, even for an existing shard that shares one
        kLike = 2,  ///< the group of the shard that contains the key `like`
        kSame = 3,  ///< the group of the shard being split; only marks the end of a range
        kNone = 4,  ///< removes the boundary: the shard is merged into the previous one
    };
    Group group = Group::kNew;
    std::string_view key;
    std::string_view like;

    void fields(auto& archive) { archive(group, key, like); }
};

/// Returns `shards` with `starts` applied in order. Several shards may share a group. The last shard of a group keeps
/// that group, because commits to it may be in flight. Shards that were automatically split off a shard move with it,
/// unless `is_automatic` marks this change as automatic too. Fails with 22023 for a key in the system shard, and with
/// 54000 if there would be more than kMaxShards shards.
Result<std::vector<Shard>> place_shards(std::vector<Shard> shards,
                                        std::span<const ShardStart> starts,
                                        bool is_automatic = false);
/// Like place_shards(), for a cluster with `count` commit groups. In place of a dedicated group, a shard gets the one
/// with the fewest shards of its index, and then with the fewest shards overall. 0 means that there are no commit groups.
Result<std::vector<Shard>> place_shards_in_groups(std::uint32_t count, std::vector<Shard> shards,
                                                  std::span<const ShardStart> starts,
                                                  bool is_automatic = false);
/// Returns `shards` split at `boundaries`, with a dedicated Raft group for each new shard. Ignores boundaries that
/// already exist. Fails like place_shards().
Result<std::vector<Shard>> split_shards(std::vector<Shard> shards,
                                        std::span<const std::string_view> boundaries);

/// Returns whether all keys of the shard belong to one index.
bool is_within_index(const Shard& shard);
/// Returns whether two shards belong to colocated tables: they have the same group and the same key range within their
/// indexes. REQUIRES: is_within_index(one).
bool is_colocated(const Shard& one, const Shard& other);
/// Returns the keys at which colocated shards must be split when a shard is split at `key`.
std::vector<std::string> colocated_split_keys(const std::vector<Shard>& shards,
                                              std::string_view key);

}  // namespace aerolith

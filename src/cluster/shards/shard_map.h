#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "storage/encoding/key_value.h"
#include "storage/mvcc/local_index_ids.h"

namespace aerolith {

struct ShardId {
    std::uint64_t value = 0;
    auto operator<=>(const ShardId&) const = default;
    void fields(auto& archive) { archive(value); }
};

/// Indexes of system tables have ids below this value and are stored in the system shard.
inline constexpr std::uint32_t kFirstUserIndexId = 16384;
/// The system index of prepared transactions (txn/prepared). Lower ids hold the catalog.
inline constexpr std::uint32_t kPreparedIndexId = 3;
/// The system index of the retention settings (txn/cleanup/retention.h).
inline constexpr std::uint32_t kRetentionIndex = 7;
/// The system indexes of catalog descriptors and of object names.
inline constexpr std::uint32_t kCatalogIndexIds[] = {1, 2};
inline constexpr ShardId kSystemShard{1};
/// The id of the system group: the Raft group that always exists and replicates every shard not assigned to another
/// group. A group may have several shards.
inline constexpr std::uint64_t kSystemGroup = 1;

/// A key range [start, end) and the Raft group that replicates it. An empty `end` means no upper bound.
struct Shard {
    ShardId id;
    std::uint64_t group = kSystemGroup;
    std::string start;
    std::string end;
    /// True if the shard was split off automatically because of size or load. It may be merged automatically too.
    bool is_automatic = false;
    bool operator==(const Shard&) const = default;
    void fields(auto& archive) { archive(id, group, start, end, is_automatic); }
};

/// Returns whether the shard is an empty placeholder. Each commit group has one, which keeps its
/// replicas open while it has no keys.
inline bool has_no_keys(const Shard& shard) {
    return !shard.end.empty() && shard.start == shard.end;
}

/// Partitions the key space into shards, without gaps or overlaps. Thread-safe: readers get an immutable list, which
/// replace() swaps. See also StoredShardMap.
class ShardMap {
  public:
    /// Returns the map of a new database: the system shard and one shard for all other keys.
    static std::vector<Shard> initial();

    explicit ShardMap(std::vector<Shard> shards);

    std::shared_ptr<const std::vector<Shard>> shards() const;
    void replace(std::vector<Shard> shards);
    Shard shard_of(std::string_view key) const;

  private:
    mutable std::mutex mutex_;
    std::shared_ptr<const std::vector<Shard>> shards_;
};

/// Returns the shard's key range, with an unbounded end replaced by a key above all row keys.
inline KeySpan rows_of(const Shard& shard) {
    return {shard.start, shard.end.empty() ? std::string(kFirstLocalKey) : shard.end};
}

/// The maximum number of shards. Each takes about 100 bytes of memory in every copy of the map.
inline constexpr std::size_t kMaxShards = 1'000'000;

/// Returns whether `shards` cover all keys in order, without gaps or overlaps.
bool partitions_keys(const std::vector<Shard>& shards);
/// Returns the position after the last of the adjacent shards that have the group of shard `first`.
std::size_t end_of_run(const std::vector<Shard>& shards, std::size_t first);

/// Returns the position in `shards` of the shard that contains `key`.
std::size_t shard_at(const std::vector<Shard>& shards, std::string_view key);

}  // namespace aerolith

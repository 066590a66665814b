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
#include "storage/key_value.h"

namespace aerolith {

struct ShardId {
    std::uint64_t value = 0;
    auto operator<=>(const ShardId&) const = default;
};

/// Indexes of system tables have ids below this and live in the system shard.
inline constexpr std::uint32_t kFirstUserIndexId = 16384;
/// Among them that of prepared transactions (txn/prepared); those before it have the catalog.
inline constexpr std::uint32_t kPreparedIndexId = 3;
/// Descriptors and names.
inline constexpr std::uint32_t kCatalogIndexIds[] = {1, 2};
inline constexpr ShardId kSystemShard{1};
/// The consensus group that replicates a shard unless it has another. A group may have several
/// shards.
inline constexpr std::uint64_t kLocalGroup = 1;

/// A range of keys and the group that replicates it. An empty end is the end of all keys.
struct Shard {
    ShardId id;
    std::uint64_t group = kLocalGroup;
    std::string start;
    std::string end;
    /// Nobody asked for it: it was cut off for its size or its load, and may go in the same way.
    bool by_itself = false;
    bool operator==(const Shard&) const = default;
};

/// A group that has lost its last shard waits for the next as the group of a shard without keys.
inline bool has_no_keys(const Shard& shard) {
    return !shard.end.empty() && shard.start == shard.end;
}

/// Which shard holds which keys: no gaps, no overlaps. Immutable content behind an exchangeable
/// pointer; thread-safe. Stored as: count(u32) { id(u64, the highest bit: by itself) group(u64)
/// start(u32 size, bytes) end(u32 size, bytes) }*.
class ShardMap {
  public:
    /// The system shard and one for everything else.
    static std::vector<Shard> initial();

    explicit ShardMap(std::vector<Shard> shards);

    static std::string encode(const std::vector<Shard>& shards);
    static Result<std::vector<Shard>> decode(std::string_view bytes);

    std::shared_ptr<const std::vector<Shard>> shards() const;
    void replace(std::vector<Shard> shards);
    Shard shard_of(std::string_view key) const;
    /// Whether all keys are in the one group there always is.
    bool has_one_group() const { return one_group_.load(std::memory_order_relaxed); }
    /// In key order.
    std::vector<Shard> shards_of(const KeySpan& span) const;

  private:
    mutable std::mutex mutex_;
    std::shared_ptr<const std::vector<Shard>> shards_;
    std::atomic<bool> one_group_{true};
};

/// The keys of its rows, with a real end.
inline KeySpan rows_of(const Shard& shard) {
    return {shard.start, shard.end.empty() ? std::string(8, '\xff') : shard.end};
}

/// How many shards there may be.
inline constexpr std::size_t kMaxShards = 4096;

/// The position in a map's shards of the one that has the key.
std::size_t shard_at(const std::vector<Shard>& shards, std::string_view key);

}  // namespace aerolith

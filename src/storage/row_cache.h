#pragma once

#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "storage/region_cache.h"

namespace aerolith {

/// The newest versions of rows that were asked for by their keys, as the family `rows` has them: found
/// with three reads of memory where the engine takes a dozen. Thread-safe. Who writes tells it after
/// the engine and before anybody is to see the change.
class RowCache {
  public:
    /// `most_bytes` 0: it keeps nothing.
    RowCache(OrderedStore& engine, std::size_t most_bytes)
        : engine_(engine), shard_bytes_(most_bytes / kShards) {}

    /// As OrderedStore::get(). `caching`: whether a row that was not there may be afterwards.
    Result<bool> get(std::string_view key, std::string& value, Caching caching = Caching::kKeep);
    /// The value is the concatenation of the two parts.
    void written(std::string_view key, std::string_view value, std::string_view more);
    /// Any rows may be others now.
    void forget() {
        epoch_.fetch_add(1, std::memory_order_acq_rel);
        regions_.forget();
    }
    /// For scans; it hears of the same changes.
    RegionCache& regions() { return regions_; }
    std::size_t bytes() const;

  private:
    static constexpr std::size_t kShards = 64, kLongestRow = 8192;
    /// Once it is full. A row that is asked for often gets in all the same, and where more rows are asked
    /// for than fit, not each costs a copy and another one's place.
    static constexpr std::size_t kMissesPerKept = 8;

    /// While it has room, and each shard has missed so many, a row brings its neighbours on both sides along:
    /// most are in the block that was just read for it.
    static constexpr std::size_t kMissesBeforeNeighbours = 16, kBytesOfSide = 8192;

    /// Growing a table needs no look at the keys' bytes.
    struct Key {
        explicit Key(std::string_view bytes);
        bool operator==(const Key&) const = default;
        friend std::size_t hash_value(const Key& key) { return key.hash; }

        std::size_t hash;
        std::string_view bytes;
    };
    struct Entry {
        std::unique_ptr<char[]> bytes;  // key and value
        std::uint32_t value_bytes = 0;
        bool was_used = false;  // since the hand has passed
    };
    using Entries = boost::unordered_flat_map<Key, Entry>;
    struct alignas(64) Shard {
        mutable std::mutex mutex;
        Entries entries;
        std::size_t bytes = 0;
        std::size_t hand = 0;  // 0: it has not been full
        std::uint64_t epoch = 0;
        std::uint64_t misses = 0;
        std::uint64_t last_write = 0;
    };
    /// Taken before the engine is read: what it gives is outdated by any change since.
    struct Moment {
        std::uint64_t epoch, writes;
    };

    Shard& shard_of(const Key& key) { return shards_[key.hash % kShards]; }
    void catch_up(Shard& shard) const;
    void make_room(Shard& shard, std::size_t bytes) const;
    bool keep(Shard& shard, Key key, std::string_view value, std::string_view more) const;
    Moment now() const { return {epoch_.load(), writes_.load()}; }
    /// What was read of the engine; false: it had the row, or one of that size is not kept.
    bool offer(const Key& key, std::string_view value, Moment read_at);
    void read_neighbours(std::string_view key);

    OrderedStore& engine_;
    const std::size_t shard_bytes_;
    std::atomic<std::uint64_t> epoch_{0};
    alignas(64) std::atomic<std::uint64_t> writes_{0};
    std::array<Shard, kShards> shards_;
    RegionCache regions_{engine_};
};

}  // namespace aerolith

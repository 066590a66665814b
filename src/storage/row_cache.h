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
        : engine_(engine), generation_bytes_(most_bytes / kShards / 2) {}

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
        std::size_t value_bytes = 0;
    };
    using Generation = boost::unordered_flat_map<Key, Entry>;
    /// When the young generation is full it takes the place of the old one, from which what is asked
    /// for comes back.
    struct alignas(64) Shard {
        mutable std::mutex mutex;
        Generation young, old;
        std::size_t young_bytes = 0, old_bytes = 0;
        std::uint64_t epoch = 0;
        std::uint64_t misses = 0;
        std::uint64_t changes = 0;  // what was read while this grew may be outdated
    };

    Shard& shard_of(const Key& key) { return shards_[key.hash % kShards]; }
    void catch_up(Shard& shard) const;
    void keep(Shard& shard, Key key, std::string_view value, std::string_view more) const;

    OrderedStore& engine_;
    const std::size_t generation_bytes_;
    std::atomic<std::uint64_t> epoch_{0};
    std::array<Shard, kShards> shards_;
    RegionCache regions_{engine_};
};

}  // namespace aerolith

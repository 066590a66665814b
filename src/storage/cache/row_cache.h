#pragma once

#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "storage/cache/index_summary.h"
#include "storage/cache/short_scan_cache.h"

namespace aerolith {

/// Caches the newest versions of rows read by point lookups, in the format of the `rows` family. A hit takes three
/// memory accesses, compared with a dozen in the engine. Writers must call written() after writing to the storage
/// engine and before the commit becomes visible. Thread-safe.
class RowCache {
  public:
    /// `max_bytes` is the capacity; 0 disables the cache.
    RowCache(OrderedStore& engine, std::size_t max_bytes)
        : engine_(engine), shard_bytes_(max_bytes / kShards) {}

    /// Like OrderedStore::get() on the `rows` column family. With Caching::kNoFill, a miss does not add the row to the
    /// cache. The caller reads `next_keys` next, so a miss loads some of their rows too.
    Result<bool> get(std::string_view key, std::string& value, Caching caching = Caching::kKeep,
                     std::span<const std::string_view> next_keys = {});
    /// Reports that `key` now has the concatenation of `value` and `more` as its value.
    void written(std::string_view key, std::string_view value, std::string_view more);
    /// Invalidates all cached rows in `span`, and possibly others. An empty `span.end` means no upper bound.
    void invalidate_rows(const KeySpan& span);

    /// Enables read-ahead. `wake` is called when read_ahead() has work. Must be called before any get().
    void enable_read_ahead(std::function<void()> wake) { wake_ = std::move(wake); }
    /// Caches the rows adjacent to recent misses, which is cheaper per row than point lookups. Applies only to indexes
    /// that miss often and appear to fit in the cache. Returns whether any misses were waiting to be processed. Call it
    /// from a background thread.
    bool read_ahead();
    /// Frees invalidated rows, if there are enough to justify scanning the whole cache. Call it from a background
    /// thread.
    void sweep();

    /// Returns the cache for short scans. written() and invalidate_rows() update it too.
    ShortScanCache& regions() { return regions_; }
    std::size_t bytes() const;

  private:
    static constexpr std::size_t kShards = 64, kSlots = 1021, kLongestRow = 8192;
    /// Once the cache is full, only one in this many misses is admitted. Hot rows still get in, and a working set
    /// larger than the cache does not cause a copy and an eviction on every miss.
    static constexpr std::size_t kMissesPerKept = 8;

    /// A row key with its precomputed hash, so that rehashing need not access the key's bytes.
    struct Key {
        explicit Key(std::string_view bytes);
        bool operator==(const Key&) const = default;
        friend std::size_t hash_value(const Key& key) { return key.hash; }

        std::size_t hash;
        std::string_view bytes;
    };
    struct Entry {
        std::unique_ptr<char[]> bytes;  // key and value
        std::uint32_t epoch;            // epoch of indexes_[slot] when read
        std::uint16_t slot;
        std::uint16_t value_bytes : 14;
        bool is_prefetched : 1;  // its first lookup decides whether it stays
        bool was_used : 1;       // CLOCK reference bit
    };
    using Entries = boost::unordered_flat_map<Key, Entry>;
    struct alignas(64) Shard {
        mutable std::mutex mutex;
        Entries entries;
        std::size_t bytes = 0;
        std::size_t hand = 0;  // CLOCK hand; 0 until the shard is full
        std::uint64_t misses = 0;
        std::uint64_t last_write = 0;
    };
    /// The index's invalidation epoch and the cache's write count, captured before a read from the storage engine in
    /// order to detect changes that make the result stale.
    struct ReadStamp {
        std::uint32_t epoch;
        std::uint64_t writes;
    };

    Shard& shard_of(const Key& key) { return shards_[key.hash % kShards]; }
    static std::uint16_t slot_of(std::string_view key) { return index_of_key(key) % kSlots; }
    bool is_invalidated(const Entry& entry) const {
        return entry.epoch != indexes_[entry.slot].epoch();
    }
    /// Looks up `key`. An invalidated entry is removed and reported as not found.
    Entries::iterator find(Shard& shard, const Key& key) const;
    static void drop(Shard& shard, Entries::iterator entry);
    static void drop_if(Shard& shard, const auto& goes);
    void make_room(Shard& shard, std::size_t bytes) const;
    bool keep(Shard& shard, Key key, std::uint32_t epoch, std::string_view value,
              std::string_view more, bool is_prefetched = false) const;
    ReadStamp now(std::string_view key) const {
        return {indexes_[slot_of(key)].epoch(), writes_.load()};
    }
    /// Tries to cache a row read from the engine. Returns false if it is already cached, may be stale or is too large.
    bool offer(const Key& key, std::string_view value, ReadStamp read_at,
               bool is_prefetched = false);
    /// Returns whether a row that has missed is to be cached. REQUIRES: the shard's mutex is held.
    static bool admits(Shard& shard) {
        return shard.hand == 0 || ++shard.misses % kMissesPerKept == 0;
    }
    /// Loads the missing rows among the first of `keys` that are in the same index as `missed`.
    void prefetch(std::string_view missed, std::span<const std::string_view> keys);
    Result<bool> read_through(IndexSummary& index, std::string_view key, std::string& value);
    void want_rows_around(std::string_view key);
    /// Caches the rows on both sides of `key` and returns the last key read.
    std::string read_rows_around(std::string_view key);

    OrderedStore& engine_;
    const std::size_t shard_bytes_;
    std::array<IndexSummary, kSlots> indexes_;
    std::atomic<std::uint64_t> invalidated_misses_{0};
    std::function<void()> wake_;
    std::mutex missed_mutex_;
    std::vector<std::string> missed_;
    alignas(64) std::atomic<std::uint64_t> writes_{0};
    std::array<Shard, kShards> shards_;
    ShortScanCache regions_{engine_};
};

}  // namespace aerolith

#pragma once

#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "storage/index_summary.h"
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
    /// Any rows of the span may be others now. An empty end is none.
    void forget(const KeySpan& span);
    /// false: to forget the key's index would lose nothing.
    bool may_have_index_of(std::string_view key) const {
        return indexes_[slot_of(key)].was_asked();
    }

    /// Before any get(). `wake`: read_ahead() has work.
    void enable_read_ahead(std::function<void()> wake) { wake_ = std::move(wake); }
    /// Takes in the rows around those that were missed lately, of indexes that are missed often and seem to fit: a row
    /// costs less that way. Whether there were any. For a thread that nobody waits for, as is the next.
    bool read_ahead();
    /// Frees what has been forgotten, once that is worth a look at all rows.
    void sweep();

    /// For scans; it hears of the same changes.
    RegionCache& regions() { return regions_; }
    std::size_t bytes() const;

  private:
    static constexpr std::size_t kShards = 64, kSlots = 1021, kLongestRow = 8192;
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
        std::uint32_t epoch;            // of indexes_[slot]
        std::uint16_t slot;
        std::uint16_t value_bytes : 15;
        bool was_used : 1;  // since the hand has passed
    };
    using Entries = boost::unordered_flat_map<Key, Entry>;
    struct alignas(64) Shard {
        mutable std::mutex mutex;
        Entries entries;
        std::size_t bytes = 0;
        std::size_t hand = 0;  // 0: it has not been full
        std::uint64_t misses = 0;
        std::uint64_t last_write = 0;
    };
    /// Taken before the engine is read: what it gives is outdated by any change since.
    struct Moment {
        std::uint32_t epoch;
        std::uint64_t writes;
    };

    Shard& shard_of(const Key& key) { return shards_[key.hash % kShards]; }
    static std::uint16_t slot_of(std::string_view key) { return index_of_key(key) % kSlots; }
    bool is_forgotten(const Entry& entry) const {
        return entry.epoch != indexes_[entry.slot].epoch();
    }
    /// Not one that is forgotten: that goes.
    Entries::iterator find(Shard& shard, const Key& key) const;
    static void drop(Shard& shard, Entries::iterator entry);
    static void drop_if(Shard& shard, const auto& goes);
    void make_room(Shard& shard, std::size_t bytes) const;
    bool keep(Shard& shard, Key key, std::uint32_t epoch, std::string_view value,
              std::string_view more) const;
    Moment now(std::string_view key) const {
        return {indexes_[slot_of(key)].epoch(), writes_.load()};
    }
    /// What was read of the engine; false: it had the row, or does not keep it.
    bool offer(const Key& key, std::string_view value, Moment read_at);
    Result<bool> read_through(IndexSummary& index, std::string_view key, std::string& value);
    void want_rows_around(std::string_view key);
    /// Gives the last key that it has read.
    std::string read_rows_around(std::string_view key);

    OrderedStore& engine_;
    const std::size_t shard_bytes_;
    std::array<IndexSummary, kSlots> indexes_;
    std::atomic<std::uint64_t> forgotten_misses_{0};
    std::function<void()> wake_;
    std::mutex missed_mutex_;
    std::vector<std::string> missed_;
    alignas(64) std::atomic<std::uint64_t> writes_{0};
    std::array<Shard, kShards> shards_;
    RegionCache regions_{engine_};
};

}  // namespace aerolith

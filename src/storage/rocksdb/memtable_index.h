#pragma once

#include <absl/container/btree_set.h>

#include <array>
#include <atomic>
#include <mutex>
#include <shared_mutex>
#include <span>
#include <vector>

#include "storage/encoding/key_value.h"

namespace aerolith {

/// A B-tree index over the entries of one RocksDB memtable, ordered by ascending key and then by descending tag. New
/// entries are buffered until a read needs them or the buffer is full, and are then inserted as a sorted batch, because
/// inserting them one at a time would miss the CPU cache at every tree level. Thread-safe.
///   entry        = size of the internal key (varint) internal key ...
///   internal key = key tag (u64 LE: sequence number and type)
class MemtableIndex {
  public:
    static std::string_view internal_key(const char* entry);

    /// Adds `entry` without copying it.
    /// REQUIRES: `entry` stays at its address, and its internal key is unique.
    void add(const char* entry);

    enum class Bound : bool { kExcluded, kIncluded };
    /// Fills `out` with the entries starting at the internal key `from` (if empty, at the first entry in `direction`)
    /// and returns their number. Sees at least all entries added before the last settle().
    std::size_t read(std::string_view from, Bound bound, Direction direction,
                     std::span<const char*> out) const;
    /// Inserts the buffered entries into the tree.
    void settle();
    /// Returns the approximate memory usage of the index, excluding the entries.
    std::size_t bytes() const { return added_.load() * sizeof(Item) * 4 / 3; }

  private:
    /// A tree element. It stores a key prefix inline, so most comparisons need not access the entry.
    struct Item {
        static constexpr std::size_t kHeadBytes = 24;

        Item(std::string_view internal_key, const char* entry);
        bool operator<(const Item& other) const;

        std::array<std::uint64_t, kHeadBytes / 8> head;  // key prefix, zero-padded
        std::uint64_t tag;
        const char* key;
        std::uint32_t key_bytes, key_offset;  // key_offset is relative to the entry
    };

    std::mutex waiting_mutex_;
    std::vector<Item> waiting_;
    mutable std::shared_mutex tree_mutex_;  // acquired before waiting_mutex_
    std::vector<Item> taken_;
    absl::btree_set<Item> tree_;
    std::atomic<std::size_t> added_{0}, settled_{0};
};

}  // namespace aerolith

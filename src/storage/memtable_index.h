#pragma once

#include <absl/container/btree_set.h>

#include <array>
#include <atomic>
#include <mutex>
#include <shared_mutex>
#include <span>
#include <vector>

#include "storage/key_value.h"

namespace aerolith {

/// The entries of one of RocksDB's memtables in their order: keys ascend by their bytes, the tags of one key descend.
/// New ones wait in a list until somebody reads or they are many, and go into a B-tree together; one by one each
/// would find none of its way there in the processor's cache. Thread-safe.
///   entry        = size of the internal key (varint) internal key ...
///   internal key = key tag (u64 LE: sequence number and type)
class MemtableIndex {
  public:
    static std::string_view internal_key(const char* entry);

    /// REQUIRES: it stays where it is, and no other has its internal key.
    void add(const char* entry);

    enum class Bound : bool { kExcluded, kIncluded };
    /// Fills `out` with the entries from an internal key on (empty: from the first in that direction), and gives
    /// how many they are. All that were added before the last call of settle() are among them.
    std::size_t read(std::string_view from, Bound bound, Direction direction,
                     std::span<const char*> out) const;
    void settle();
    /// Its own, about.
    std::size_t bytes() const { return added_.load() * sizeof(Item) * 4 / 3; }

  private:
    /// Is told from most others without a look at its entry.
    struct Item {
        static constexpr std::size_t kHeadBytes = 24;

        Item(std::string_view internal_key, const char* entry);
        bool operator<(const Item& other) const;

        std::array<std::uint64_t, kHeadBytes / 8> head;  // of the key, filled up with zeros
        std::uint64_t tag;
        const char* key;
        std::uint32_t key_bytes, key_offset;  // in the entry
    };

    std::mutex waiting_mutex_;
    std::vector<Item> waiting_;
    mutable std::shared_mutex tree_mutex_;  // taken before the other
    std::vector<Item> taken_;
    absl::btree_set<Item> tree_;
    std::atomic<std::size_t> added_{0}, settled_{0};
};

}  // namespace aerolith

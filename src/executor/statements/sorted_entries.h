#pragma once

#include <deque>
#include <functional>
#include <vector>

#include "common/arena.h"
#include "common/result.h"

namespace aerolith {

/// Keys and values of one index, in memory, to be read in the order of the keys, and of the values of one key.
class SortedEntries {
  public:
    void add(std::string_view key, std::string_view value);
    void sort();
    std::size_t count() const { return entries_.size(); }
    std::size_t bytes() const { return arena_.bytes_reserved() + entries_.size() * sizeof(Entry); }

    using Visitor = std::function<Status(std::string_view key, std::string_view value)>;
    /// Those of all parts, which are sorted.
    static Status merge(const std::deque<SortedEntries>& parts, const Visitor& visit);

  private:
    /// Most are told apart by the bytes behind the index's id, without a look at the rest.
    struct Entry {
        std::uint64_t high, low;
        const char* bytes;  // key, value
        std::uint32_t key_size, value_size;

        std::string_view key() const { return {bytes, key_size}; }
        std::string_view value() const { return {bytes + key_size, value_size}; }
        bool operator<(const Entry& other) const {
            if (high != other.high) return high < other.high;
            if (low != other.low) return low < other.low;
            return has_less_bytes(other);
        }
        bool has_less_bytes(const Entry& other) const;
    };

    Arena arena_{256 * 1024};
    std::vector<Entry> entries_;
};

}  // namespace aerolith

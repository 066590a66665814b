#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "storage/timestamp.h"

namespace aerolith {

/// Committed rows of other nodes, prefetched in a batch before they are looked up one by one.
class PrefetchedRows {
  public:
    /// The size at which prefetching stops. Rows that were not prefetched are read individually.
    static constexpr std::size_t kMaxBytes = 4u << 20;

    /// Discards all rows, and sets the snapshot timestamp of the rows that are added next.
    void clear(Timestamp at) {
        at_ = at;
        rows_.clear();
        bytes_ = 0;
    }
    /// Adds the result for `key`. `row` is nullopt if the key has no row in the snapshot.
    void add(std::string key, std::optional<std::string> row) {
        bytes_ += key.size() + (row ? row->size() : 0);
        rows_.insert_or_assign(std::move(key), std::move(row));
    }
    bool is_full() const { return bytes_ >= kMaxBytes; }
    /// Returns the result for `key` at snapshot `at`, or nullptr if it was not prefetched.
    const std::optional<std::string>* find(std::string_view key, Timestamp at) const {
        if (at != at_) return nullptr;
        const auto found = rows_.find(key);
        return found == rows_.end() ? nullptr : &found->second;
    }

  private:
    Timestamp at_;
    std::size_t bytes_ = 0;
    std::map<std::string, std::optional<std::string>, std::less<>> rows_;
};

}  // namespace aerolith

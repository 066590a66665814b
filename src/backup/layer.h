#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

// A layer is a sorted run of rows and deletions in a backup. This is an on-disk format and must not change.
//   layer = { key_size (varint) key change }*
//   change = 0                         the key is deleted
//          | 1 row_size (varint) row   the key's new row
// Keys are in ascending order. Keys and rows use the store's own encoding, for tables, indexes and the catalog alike.
namespace aerolith {

/// Appends an entry to `layer`. A `row` of `nullopt` records a deletion.
void append_to_layer(std::string& layer, std::string_view key, std::optional<std::string_view> row);

/// The rows that result from merging backup layers (sorted runs of rows and deletions), newer ones overriding older
/// ones.
class LayeredRows {
  public:
    struct Entry {
        std::string_view key, row;
    };

    LayeredRows() = default;
    // NOLINTNEXTLINE(performance-noexcept-move-constructor): moving a std::deque allocates
    LayeredRows(LayeredRows&&) = default;
    LayeredRows(const LayeredRows&) = delete;

    /// Merges in a layer, which overrides the layers added before. Fails with XX001 if the encoding is invalid.
    Status add(std::string layer);
    /// Returns the live rows in key order. The result is valid until the next add().
    const std::vector<Entry>& entries() const { return entries_; }
    /// Returns the memory usage in bytes.
    std::size_t bytes() const;

  private:
    std::deque<std::string> layers_;
    std::vector<Entry> entries_;
};

}  // namespace aerolith

#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

// On disk: never change.
//   layer = { size of the key (varint) key, 0 (it is deleted) | 1 size of the row (varint) row }*
// Keys ascend. They and the rows are as the store has them, of tables, indexes and the catalog alike.
namespace aerolith {

/// No row: a deletion.
void append_to_layer(std::string& layer, std::string_view key, std::optional<std::string_view> row);

/// What some layers say together.
class LayeredRows {
  public:
    struct Entry {
        std::string_view key, row;
    };

    LayeredRows() = default;
    // NOLINTNEXTLINE(performance-noexcept-move-constructor): moving a std::deque allocates
    LayeredRows(LayeredRows&&) = default;
    LayeredRows(const LayeredRows&) = delete;

    /// Over those before. XX001: it is no layer.
    Status add(std::string layer);
    /// Ascending; valid until the next add().
    const std::vector<Entry>& entries() const { return entries_; }
    /// Of memory.
    std::size_t bytes() const;

  private:
    std::deque<std::string> layers_;
    std::vector<Entry> entries_;
};

}  // namespace aerolith

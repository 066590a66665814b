#pragma once

#include <vector>

#include "storage/key_value.h"

namespace aerolith {

/// What one table file contains, as recorded when it was written. Garbage is what a compaction can remove
/// once the horizon has passed it: every entry of the history, and the tombstones among the rows.
struct FileSummary {
    struct Index {
        std::uint32_t index = 0;
        std::uint64_t entries = 0;
        std::uint64_t bytes = 0;  ///< its share of the file
        KeySpan keys;
        std::uint64_t garbage = 0;         ///< entries
        std::uint64_t newest_garbage = 0;  ///< the greatest stamp among them
        KeySpan garbage_keys;              ///< meaningless without garbage
    };

    std::uint64_t bytes = 0;
    std::vector<Index> indexes;
    /// Ranges that StoreBatch::erase_range() has erased, and that older files may still have data for.
    std::vector<KeySpan> erased;
};

}  // namespace aerolith

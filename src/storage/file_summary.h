#pragma once

#include <vector>

#include "storage/encoding/key_value.h"

namespace aerolith {

/// A summary of one table (SST) file, recorded when the file was written. Garbage means entries that a compaction can
/// remove once the GC horizon has passed them: all superseded row versions, and the tombstones in the `rows` column
/// family.
struct FileSummary {
    struct Index {
        std::uint32_t index = 0;
        std::uint64_t entries = 0;
        std::uint64_t bytes = 0;  ///< this index's share of the file size
        KeySpan keys;
        std::uint64_t garbage = 0;  ///< number of superseded row versions and tombstones
        std::uint64_t newest_garbage = 0;  ///< highest timestamp among the `garbage` entries
        KeySpan garbage_keys;  ///< key range of the garbage entries; valid only if garbage > 0
    };

    std::uint64_t bytes = 0;
    std::vector<Index> indexes;
    /// Range tombstones written by StoreBatch::erase_range(). Older files may still contain data in these ranges.
    std::vector<KeySpan> erased;
};

}  // namespace aerolith

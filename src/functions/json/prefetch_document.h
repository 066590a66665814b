#pragma once

#include <algorithm>

#include "common/prefetch.h"
#include "types/vector.h"

namespace aerolith {

/// Prefetches the document a few rows after `row` into the CPU cache. Large documents are not contiguous in memory, so
/// the hardware prefetcher cannot predict the next one.
inline void prefetch_document(const VectorView& documents, std::size_t row, std::size_t count) {
    constexpr std::size_t kRowsAhead = 8, kLine = 64, kMaxBytes = 10 * kLine;
    // At row 0, prefetch the first rows too: they are a large share of the few rows that an index selects from a block.
    const std::size_t end = std::min(row + kRowsAhead + 1, count);
    for (std::size_t next = row == 0 ? 1 : row + kRowsAhead; next < end; ++next) {
        const auto bytes = documents.get<std::string_view>(next);
        for (std::size_t at = 0; at < std::min(bytes.size(), kMaxBytes); at += kLine)
            prefetch_memory(bytes.data() + at);
        // Also prefetch the end, where the values of the longest keys are stored.
        for (std::size_t back = 1; back <= 2 * kLine + 1 && bytes.size() > kMaxBytes; back += kLine)
            prefetch_memory(bytes.data() + bytes.size() - back);
    }
}

}  // namespace aerolith

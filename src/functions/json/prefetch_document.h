#pragma once

#include <algorithm>

#include "common/prefetch.h"
#include "types/vector.h"

namespace aerolith {

/// Long documents lie apart, where the processor does not expect the next one.
inline void prefetch_document(const VectorView& documents, std::size_t row, std::size_t count) {
    constexpr std::size_t kRowsAhead = 8, kLine = 64, kMostBytes = 10 * kLine;
    // Of the few rows that an index picks from a block the first ones are a large share.
    const std::size_t end = std::min(row + kRowsAhead + 1, count);
    for (std::size_t next = row == 0 ? 1 : row + kRowsAhead; next < end; ++next) {
        const auto bytes = documents.get<std::string_view>(next);
        for (std::size_t at = 0; at < std::min(bytes.size(), kMostBytes); at += kLine)
            prefetch_memory(bytes.data() + at);
        // And its end, where the values of its longest keys lie.
        for (std::size_t back = 1; back <= 2 * kLine + 1 && bytes.size() > kMostBytes;
             back += kLine)
            prefetch_memory(bytes.data() + bytes.size() - back);
    }
}

}  // namespace aerolith

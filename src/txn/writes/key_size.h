#pragma once

#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The limit for a row key and an index key. The storage engine keeps some whole keys in
/// memory that no role is charged for. PostgreSQL allows 2,704 bytes in a B-tree, but counts them after compression.
inline constexpr std::size_t kMaxIndexKeyBytes = 32 << 10;
/// The limit for any key. It leaves space for keys that are derived from accepted ones, such as a term followed by a row
/// key, so that a background job never fails on a committed row.
inline constexpr std::size_t kMaxStoredKeyBytes = 4 * kMaxIndexKeyBytes;

/// Fails with 54000 if `key` has more than `limit` bytes.
inline Status check_key_size(std::string_view key, std::size_t limit = kMaxIndexKeyBytes) {
    if (key.size() <= limit) [[likely]]
        return {};
    return error(SqlState::kProgramLimitExceeded, "index row requires {} bytes, maximum size is {}",
                 key.size(), limit)
        .hint("Consider a function index of an MD5 hash of the value, or use full text indexing.");
}

}  // namespace aerolith

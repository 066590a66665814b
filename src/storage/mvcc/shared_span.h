#pragma once

#include "common/bytes.h"
#include "common/result.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Returns the keys of `index` that correspond to `span`. REQUIRES: `span` is within one index, and is not empty.
KeySpan span_in_index(const KeySpan& span, std::uint32_t index);

/// States that `keys` start with the rows that the corresponding keys of the index `source` have at `at`. A log entry
/// has it as a write with WriteEffect::kShare, whose key is `keys.start`. See docs/internals/clones.md.
struct SharedSpan {
    KeySpan keys;  ///< within one index
    std::uint32_t source = 0;
    Timestamp at;

    KeySpan source_keys() const { return span_in_index(keys, source); }
    /// Returns the row of the write: source(u32) at(u64) end key(u32 size, bytes).
    std::string encode() const;
    /// Fails with XX001 if the write is corrupt.
    static Result<SharedSpan> decode(std::string_view key, std::string_view row);
};

}  // namespace aerolith

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "types/vector.h"

namespace aerolith {

/// Appends the rows [from, from + count) of `chunk` as one batch. The format is not persistent:
///   row count (u32), then per column: has NULLs (u8) [NULL bitmap] values
/// Variable-length values are stored as their lengths (u32 each), followed by their bytes.
void encode_rows(const Chunk& chunk, std::size_t from, std::size_t count, std::string& out);

/// Returns the row count of the first batch in `in`, or 0 if `in` is too short.
std::size_t encoded_row_count(std::string_view in);

/// Consumes one batch from the front of `in` and appends its rows to `out`. Fails with SQLSTATE XX001 if it is
/// truncated. REQUIRES: the columns of `out` are flat and have enough capacity.
Status decode_rows(std::string_view& in, Chunk& out);

}  // namespace aerolith

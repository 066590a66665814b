#pragma once

#include "copy/parquet/schema.h"

// The encodings of levels and values in a page (Encodings.md of apache/parquet-format).
namespace aerolith::parquet {

/// Replaces `out` by `count` integers of `bits` bits, which `in` has in the hybrid of run-length encoding and bit packing.
Status decode_runs(std::string_view in, unsigned bits, std::size_t count,
                   std::vector<std::uint32_t>& out);
/// Appends `levels` in that encoding, preceded by its length in four bytes.
void append_levels(std::span<const std::uint8_t> levels, std::string& out);
/// Removes from `in` a length of four bytes, and returns that many following bytes.
Result<std::string_view> take_prefixed(std::string_view& in);

/// Replaces `out` by `count` values of `leaf`, in the form that convert_stored() takes. Their bytes are in `in` or in
/// `arena`. `method` is any encoding but those with a dictionary. Fails with 0A000 for an unknown encoding.
Status decode_values(const Field& leaf, std::int64_t method, std::string_view in, std::size_t count,
                     Arena& arena, std::vector<Datum>& out);

/// Returns whether decode_integers() can represent all values of `leaf`.
bool has_integer_form(const Field& leaf);
/// Like decode_values() and then convert_stored(), but stores the bits of each value, or a decimal's unscaled value.
/// REQUIRES: has_integer_form().
Status decode_integers(const Field& leaf, std::int64_t method, std::string_view in,
                       std::size_t count, std::vector<std::int64_t>& out);

}  // namespace aerolith::parquet

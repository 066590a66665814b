#pragma once

#include <optional>
#include <string>

#include "catalog/descriptors.h"
#include "types/large_value.h"

namespace aerolith {

/// Returns the ColumnDescriptor::compression for a name in COMPRESSION or
/// default_toast_compression: 'p' for pglz, 0 for "default", else the letter of a Compression.
/// Returns `nullopt` for an unknown name.
std::optional<char> compression_letter(std::string_view name);

/// Like compression_letter(), for a column of `type`. Fails with SQLSTATE 0A000 if the type cannot be compressed, and
/// with 22023 for an unknown name.
Result<char> column_compression(std::string_view name, Type type);

// Each chunk of a large value is stored as a frame. On disk, little endian:
//
//   frame = 'n' bytes | 'l' size(u32) LZ4 block | 'z' size(u32) Zstandard frame

/// Compresses `bytes` into `frame` and returns the method used: kNone if `method` saves less than an eighth.
Compression compress_frame(std::string_view bytes, Compression method, std::string& frame);

/// Appends the bytes of a frame to `out`. Fails with XX001 if the frame is corrupt.
Status decompress_frame(std::string_view frame, std::string& out);

}  // namespace aerolith

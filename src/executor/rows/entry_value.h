#pragma once

#include "storage/encoding/row_codec.h"

namespace aerolith {

/// The value of an ordered index entry. This is an on-disk format: never change it. `row_key` is the row's key without
/// the table prefix.
///   value   = locator | 'I' locator_size (varint) locator column*
///   locator = 'V' row_key                  unique entry
///           | 'K' row_key_size (u32 LE)    non-unique entry, or NULL in a unique index; the key ends in row_key
///   column  = attnum (varint) size + 1 (varint; 0 for NULL) bytes, encoded as in a row
struct EntryValue {
    std::string_view row;  ///< the row's key, without the table prefix
    std::string_view columns;  ///< the encoded values of the index's stored_columns()

    /// Replaces `out` with the encoded value. Add stored columns afterwards with append_column().
    static void encode(std::string_view row, bool is_unique, bool has_columns, std::string& out);
    static void append_column(std::int16_t number, const RowValue& value, std::string& out);

    // decode() and take_column() fail with SQLSTATE XX002 if the entry is corrupt.
    static Result<EntryValue> decode(std::string_view key, std::string_view value);
    static Result<std::pair<std::int16_t, RowValue>> take_column(std::string_view& columns);
};

}  // namespace aerolith

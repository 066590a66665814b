#pragma once

#include "storage/row_codec.h"

namespace aerolith {

/// The value of an entry of an ordered index. On disk: never change.
///   value   = place | 'I' size of the place (varint) place column*
///   place   = 'V' row                    of a unique entry
///           | 'K' size of row (u32 LE)   of others, and of NULL in a unique index: the key ends in it
///   column  = attnum (varint) size + 1 (varint; 0: NULL) bytes, as in a row
struct EntryValue {
    std::string_view row;      ///< its key, without its table's prefix
    std::string_view columns;  ///< see stored_columns()

    /// Replaces `out`; the columns are appended to that.
    static void encode(std::string_view row, bool is_unique, bool has_columns, std::string& out);
    static void append_column(std::int16_t number, const RowValue& value, std::string& out);

    // XX002: it is damaged.
    static Result<EntryValue> decode(std::string_view key, std::string_view value);
    static Result<std::pair<std::int16_t, RowValue>> take_column(std::string_view& columns);
};

}  // namespace aerolith

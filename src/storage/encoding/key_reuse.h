#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

// A transaction that removes a table row and gives its key to another row commits no tombstone. The new row carries the
// tombstone's content instead, as a key reuse note; see row_codec.h for the format.

/// The position of the flags in an encoded row, and the flag of a row that has a key reuse note.
inline constexpr std::size_t kRowFlagsAt = 2;
inline constexpr char kHasKeyReuseNote = 4;

/// Records in the encoded `row` that the previous row of its key has moved to `moved_to`, or was deleted if that is
/// empty.
inline void add_key_reuse_note(std::string& row, std::string_view moved_to) {
    row[kRowFlagsAt] |= kHasKeyReuseNote;
    row += moved_to;
    append_little(row, static_cast<std::uint32_t>(moved_to.size()));
}

/// Returns the `moved_to` of the row's note, or nullopt if it has none. The result is arbitrary, but within `row`, for a
/// value that is not a table row.
inline std::optional<std::string_view> key_reuse_note(std::string_view row) {
    if (row.size() <= kRowFlagsAt + sizeof(std::uint32_t) || !(row[kRowFlagsAt] & kHasKeyReuseNote))
        return std::nullopt;
    const std::size_t end = row.size() - sizeof(std::uint32_t);
    const std::size_t size = load_little<std::uint32_t>(row.data() + end);
    if (size >= end - kRowFlagsAt) return std::nullopt;
    return row.substr(end - size, size);
}

/// Returns the bytes of `row` that precede its note, or all of them if it has none.
inline std::string_view before_key_reuse_note(std::string_view row) {
    if (const auto note = key_reuse_note(row))
        row.remove_suffix(note->size() + sizeof(std::uint32_t));
    return row;
}

/// Returns `row` as it was before add_key_reuse_note().
inline std::string without_key_reuse_note(std::string_view row) {
    std::string plain(before_key_reuse_note(row));
    if (plain.size() < row.size()) plain[kRowFlagsAt] ^= kHasKeyReuseNote;
    return plain;
}

}  // namespace aerolith

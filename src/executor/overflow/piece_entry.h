#pragma once

#include "common/varint.h"
#include "executor/overflow/document_pieces.h"

namespace aerolith {

/// Values nested deeper than this in a large jsonb document are not split into pieces.
inline constexpr int kMaxPieceLevels = 64;
inline constexpr int kSplitValue = 0x80;

inline Error corrupt_piece() {
    return Error(SqlState::kDataCorrupted, "a piece of a large jsonb document is corrupt");
}

/// One decoded entry in a piece of a large jsonb document: either a member, or a reference to another piece. See
/// document_pieces.h for the format.
struct PieceEntry {
    static constexpr char kMember = 0, kPiece = 1;

    bool is_member = true;
    std::string_view key;  ///< for a reference: the last key in the referenced piece
    std::string_view value;  ///< for a reference: the name of the referenced piece
    std::uint64_t members = 1;

    /// Parses and removes the first entry of `list`. Returns false if it is malformed. REQUIRES: !list.empty().
    bool take(std::string_view& list) {
        is_member = list.front() == kMember;
        members = 1;
        list.remove_prefix(1);
        if (is_member) return take_sized(list, key) && take_sized(list, value) && !value.empty();
        value = list.substr(0, kPieceNameBytes);
        list.remove_prefix(value.size());
        return take_varint(list, members) && take_sized(list, key);
    }
};

inline bool is_split_value(std::string_view value) {
    return (value.front() & kSplitValue) != 0;
}

}  // namespace aerolith

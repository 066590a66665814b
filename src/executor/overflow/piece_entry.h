#pragma once

#include "common/varint.h"
#include "executor/overflow/document_pieces.h"

namespace aerolith {

/// What lies deeper in a document stays in one piece.
inline constexpr int kMostPieceLevels = 64;
inline constexpr int kSplitValue = 0x80;

inline Error damaged_piece() {
    return Error(SqlState::kDataCorrupted, "piece of a large document is damaged");
}

/// See document_pieces.h.
struct PieceEntry {
    static constexpr char kMember = 0, kPiece = 1;

    bool is_member = true;
    std::string_view key;    ///< of a piece the last
    std::string_view value;  ///< of a piece its name
    std::uint64_t members = 1;

    /// Takes it from the front; false: there is none. REQUIRES: there are bytes.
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

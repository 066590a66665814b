#pragma once

#include <functional>
#include <map>
#include <span>

#include "common/result.h"
#include "executor/overflow/document_parts.h"
#include "types/json/jsonb.h"

namespace aerolith {

// A large jsonb value as a Merkle tree of pieces of a few kilobytes. They are cut where the content
// says so, not the position (a "prolly tree"): a change makes only the pieces on its way new ones.
// On disk: never change. Numbers are varints, `sized` is bytes behind their number.
//
//   piece  = entry*                                 named by the first 20 bytes of its SHA-256
//   entry  = 00 sized(key) sized(value)             a member; in arrays the key is empty
//          | 01 name members sized(last key)        those of another piece
//   value  = jsonb
//          | (80 | kind) members entry*             an array or object
// The top piece has one member: the document. The last bit of a name is replaced: it is set if the
// piece refers to others.

inline constexpr std::size_t kPieceNameBytes = 20;

/// Returns whether the piece with this name refers to other pieces.
inline bool is_inner_piece(std::string_view name) {
    return (name.back() & 1) != 0;
}

struct DocumentPieces {
    std::string top;
    std::map<std::string, std::string, std::less<>> by_name;
};

DocumentPieces split_document(JsonbView document);

class PieceSource {
  public:
    virtual ~PieceSource() = default;
    /// Its bytes stay for as long as the source does.
    virtual Result<std::string_view> piece(std::string_view name) = 0;
    /// These are about to be asked for.
    virtual Status expect(std::span<const std::string_view>) { return {}; }
};

/// Appends a document that has the parts of the one with this top piece. It may lack other members
/// of objects, and have nulls for other elements of arrays. XX001: a piece makes no sense.
Status join_document(std::string_view top, const DocumentParts& parts, PieceSource& source,
                     std::string& out);

/// Appends the names of those that the piece refers to, as views into it.
Status append_piece_names(std::string_view piece, std::vector<std::string_view>& names);

}  // namespace aerolith

#pragma once

#include <functional>
#include <map>
#include <span>

#include "common/result.h"
#include "executor/overflow/document_parts.h"
#include "types/json/jsonb.h"

namespace aerolith {

// A large jsonb value is stored as a Merkle tree of pieces of a few kilobytes. Piece boundaries are content-defined (a
// "prolly tree"), so a change rewrites only the pieces on its path to the root. This is an on-disk format: never change
// it. Numbers are varints, and `sized` is a length-prefixed string.
//
//   piece  = entry*                                 named by the first 20 bytes of its SHA-256
//   entry  = 00 sized(key) sized(value)             a member; in arrays the key is empty
//          | 01 name members sized(last key)        a reference to the members in another piece
//   value  = jsonb
//          | (80 | kind) members entry*             a split array or object
// The root piece has one member, the document. The last bit of a name is overwritten: it is set if the piece refers to
// other pieces.

inline constexpr std::size_t kPieceNameBytes = 20;

/// Returns true if the jsonb document piece with this name (content hash) refers to other pieces.
inline bool is_inner_piece(std::string_view name) {
    return (name.back() & 1) != 0;
}

/// The pieces (Merkle tree nodes) of one large jsonb document, keyed by their names, which are content hashes. `top` is
/// the name of the root piece.
struct DocumentPieces {
    std::string top;
    std::map<std::string, std::string, std::less<>> by_name;
};

/// Splits a jsonb document into the pieces of a Merkle tree. The result depends only on the document's content.
DocumentPieces split_document(JsonbView document);

/// Supplies the pieces (Merkle tree nodes) of a large jsonb document by their names, which are content hashes.
class PieceSource {
  public:
    virtual ~PieceSource() = default;
    /// Returns the piece's bytes, which stay valid as long as the source.
    virtual Result<std::string_view> piece(std::string_view name) = 0;
    /// Announces pieces that are about to be requested, so that they can be prefetched.
    virtual Status expect(std::span<const std::string_view>) { return {}; }
};

/// Reassembles the needed `parts` of the document whose root piece is `top`, and appends it to `out`. Other object
/// members may be missing, and other array elements may be null. Fails with SQLSTATE XX001 if a piece is corrupt.
Status join_document(std::string_view top, const DocumentParts& parts, PieceSource& source,
                     std::string& out);

/// Appends the names (content hashes) of the document pieces that `piece` refers to, as views into `piece`.
Status append_piece_names(std::string_view piece, std::vector<std::string_view>& names);

}  // namespace aerolith

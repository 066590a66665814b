#pragma once

#include "catalog/operator_classes/terms.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"
#include "executor/inverted/row_cursor.h"

namespace aerolith {

/// Returns the width in bytes of the table's row keys in postings if it is fixed and at most 8, so that a key can be
/// treated as an integer. Returns 0 otherwise.
std::size_t row_number_bytes(const RelationDescriptor& table);

/// A cache of complete posting lists, for repeated searches of one index at one snapshot.
struct PostingListCache {
    std::size_t room = 0;  ///< bytes left; a term that does not fit is read each time
    std::map<std::string, std::optional<std::vector<std::uint64_t>>> rows = {};
};

/// Like open_term_rows(), but several times faster for integer row keys: posting lists are decoded and merged a block
/// at a time. `width` is the result of row_number_bytes(). `kept` caches the posting lists and may be null.
/// REQUIRES: the query has no prefix term and is neither all_rows() nor no_rows().
Result<RowCursorPtr> open_numbered_rows(const TermQuery& query, const PostingParts& index,
                                        std::size_t width, PostingListCache* kept,
                                        ExecContext& context);

}  // namespace aerolith

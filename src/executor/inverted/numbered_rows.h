#pragma once

#include "catalog/operator_classes/terms.h"
#include "executor/bitmap/row_cursor.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

/// The bytes that each row of the table has in postings, if that is so few that it is a number; else 0.
std::size_t row_number_bytes(const RelationDescriptor& table);

/// The rows of whole terms, for who searches one index many times at one snapshot.
struct KeptTerms {
    std::size_t room = 0;  ///< in bytes; a term that does not fit is read each time
    std::map<std::string, std::optional<std::vector<std::uint64_t>>> rows = {};
};

/// As open_term_rows(), several times as fast: lists are decoded and merged a block at a time.
/// REQUIRES: the query has no prefix and is neither all_rows() nor no_rows(); `width` as above.
Result<RowCursorPtr> open_numbered_rows(const TermQuery& query, const PostingParts& index,
                                        std::size_t width, KeptTerms* kept, ExecContext& context);

}  // namespace aerolith

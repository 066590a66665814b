#pragma once

#include "catalog/operator_classes/terms.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"
#include "executor/inverted/row_cursor.h"

namespace aerolith {

struct PostingListCache;

/// Returns a cursor over the rows that an inverted index matches for `query`. The rows of prefix terms are collected in
/// memory, charged to the byte budget `room`. A prefix that does not fit is ignored, and `query.is_exact` is cleared.
/// `query`, `index` and `context` must outlive the cursor.
Result<RowCursorPtr> open_term_rows(TermQuery& query, const PostingParts& index,
                                    const RelationDescriptor& table, std::size_t& room,
                                    ExecContext& context, PostingListCache* kept = nullptr);

/// Returns true if the query contains a prefix term or an "at least N of" node, which open_numbered_rows() cannot
/// evaluate.
bool needs_row_keys(const TermQuery& query);

}  // namespace aerolith

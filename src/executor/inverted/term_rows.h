#pragma once

#include "catalog/operator_classes/terms.h"
#include "executor/bitmap/row_cursor.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

struct KeptTerms;

/// The rows that an inverted index names for a query. Those of prefixes are gathered, in `room`
/// bytes; one for which they do not do is left out, and `query.is_exact` then becomes false. Query,
/// index and context outlive the cursor.
Result<RowCursorPtr> open_term_rows(TermQuery& query, const PostingParts& index,
                                    const RelationDescriptor& table, std::size_t& room,
                                    ExecContext& context, KeptTerms* kept = nullptr);

/// Returns whether the query has a part that only cursors over row keys can answer.
bool needs_row_keys(const TermQuery& query);

}  // namespace aerolith

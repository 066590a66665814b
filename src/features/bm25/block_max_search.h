#pragma once

#include "executor/inverted/posting_keys.h"
#include "features/bm25/scorer.h"

namespace aerolith {

struct ScoredRow {
    double score;
    std::string row;  ///< the row's key without the table prefix
};

/// Returns the `count` documents with the highest scores, highest first, or all that have a lexeme if they are fewer.
/// A score is too high if a frequency is inexact or a posting is stale, and such a row can also repeat or not exist.
///
/// It prunes with the maximum scores of blocks (Ding and Suel, "Faster top-k document retrieval using block-max
/// indexes", 2011), in the MaxScore variant (Dimopoulos, Nepomnyachiy and Suel, "Optimizing top-k document retrieval
/// strategies for block-max indexes", 2013). See lexeme_postings.h for the blocks.
Result<std::vector<ScoredRow>> find_top_documents(const Bm25Scorer& scorer,
                                                  const PostingParts& index, std::size_t count,
                                                  ExecContext& context);

}  // namespace aerolith

#pragma once

#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// Decodes, from each of a series of stored tsvectors, only the lexemes that a query uses. The decoded query is cached
/// for as long as the query stays the same.
class QueryReader {
  public:
    /// Sets the encoded tsquery. `bytes` must stay valid and unchanged until the next call.
    Status set_query(std::string_view bytes);
    const TsQuery& query() const { return query_; }
    /// Returns the cached result of TsQuery::lexemes().
    const std::vector<const QueryNode*>& terms() const { return terms_; }

    /// Decodes an encoded tsvector into found(). If `counts` is true, also computes length(), for which it reads
    /// all lexemes.
    Status read(std::string_view vector, bool counts = false);
    /// Returns a subset of the last tsvector that includes all lexemes that the query uses.
    const TsVector& found() const { return found_; }
    /// Returns the total number of lexemes in the last tsvector.
    std::size_t lexemes() const { return lexemes_; }
    /// Returns the total number of positions in the last tsvector, counting 1 for a lexeme without positions.
    /// REQUIRES: read() was called with `counts`.
    std::size_t length() const { return length_; }

  private:
    std::string_view bytes_;
    TsQuery query_;
    std::vector<const QueryNode*> terms_;
    std::vector<QueryNode> wanted_;  // the terms, each as a prefix if any of its nodes is one
    TsVector found_;
    std::size_t lexemes_ = 0, length_ = 0;
};

}  // namespace aerolith::fts

#pragma once

#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// Reads of one stored tsvector after the other only what a query names. What it has found out
/// about the query it keeps for as long as that is the same.
class QueryReader {
  public:
    /// The bytes stay until the next call.
    Status set_query(std::string_view bytes);
    const TsQuery& query() const { return query_; }
    /// As TsQuery::lexemes().
    const std::vector<const QueryNode*>& terms() const { return terms_; }

    /// Without `counts` it may stop at the last lexeme that the query names.
    Status read(std::string_view vector, bool counts = false);
    /// At least the lexemes that the query names.
    const TsVector& found() const { return found_; }
    std::size_t lexemes() const { return lexemes_; }
    /// Positions of all lexemes, one for each that has none. REQUIRES: `counts`.
    std::size_t length() const { return length_; }

  private:
    std::string_view bytes_;
    TsQuery query_;
    std::vector<const QueryNode*> terms_;
    std::array<bool, 256> may_begin_{};  // by the first byte
    unsigned char last_begin_ = 0;
    TsVector found_;
    std::size_t lexemes_ = 0, length_ = 0;
};

}  // namespace aerolith::fts

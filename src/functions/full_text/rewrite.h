#pragma once

#include <optional>

#include "types/full_text/tsquery.h"

namespace aerolith::fts {

/// Implements ts_rewrite(). Subqueries match regardless of the order of the operands of & and |. The result has its
/// operands in the same order as in PostgreSQL.
class QueryRewriter {
  public:
    explicit QueryRewriter(const TsQuery& query);

    /// Replaces each occurrence of `sought` with `substitute`, or removes it if `substitute` is empty. Fails with 54001
    /// if the query has become too deep.
    Status replace(const TsQuery& sought, const TsQuery& substitute);
    /// Flattens and sorts the query. Call it between two replacements so that the second can match the output of the
    /// first.
    void normalise();
    TsQuery query() const;

    /// A tsquery in tree form. An operator node may have any number of operands, which are stored rightmost first.
    struct Tree {
        QueryNode node;
        std::vector<Tree> operands;
        bool is_new = false;
    };

  private:
    std::optional<Tree> tree_;
};

}  // namespace aerolith::fts

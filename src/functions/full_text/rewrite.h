#pragma once

#include <optional>

#include "types/full_text/tsquery.h"

namespace aerolith::fts {

/// ts_rewrite: parts of a query are found whatever the order of the operands of & and |. The result
/// has its operands in the order that PostgreSQL gives them.
class QueryRewriter {
  public:
    explicit QueryRewriter(const TsQuery& query);

    /// An empty substitute takes the part away. 54001: the query has become too deep.
    Status replace(const TsQuery& sought, const TsQuery& substitute);
    /// Between two replacements: the second then finds what the first has put in.
    void normalise();
    TsQuery query() const;

    /// An operator with any number of operands, the rightmost first.
    struct Tree {
        QueryNode node;
        std::vector<Tree> operands;
        bool is_new = false;
    };

  private:
    std::optional<Tree> tree_;
};

}  // namespace aerolith::fts

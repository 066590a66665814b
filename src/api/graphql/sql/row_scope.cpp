#include "api/graphql/sql/row_scope.h"

namespace aerolith::api::graphql {

Result<RowScope> ScopeFactory::open(RowScope& parent, const schema::Table* table,
                                    std::uint64_t rows, int position) {
    if (parent.depth >= kMaxDepth)
        return error(SqlState::kStatementTooComplex, "The operation is more than {} tables deep.",
                     kMaxDepth)
            .at(position);
    if (++count_ > kMaxScopes)
        return error(SqlState::kStatementTooComplex, "The operation has more than {} subqueries.",
                     kMaxScopes)
            .at(position);
    const std::uint64_t max_rows = parent.max_rows * std::max<std::uint64_t>(rows, 1);
    cost_ += max_rows;
    if (cost_ > kMaxRows)
        return error(SqlState::kStatementTooComplex,
                     "The operation could return more than {} rows.", kMaxRows)
            .hint("Request smaller pages with the argument \"first\".")
            .at(position);
    parent.has_subqueries = true;
    return RowScope{table, Sql("t").number(count_), parent.depth + 1, max_rows};
}

}  // namespace aerolith::api::graphql

#pragma once

#include <set>

#include "api/graphql/sql/fragments.h"

namespace aerolith::api::graphql {

/// A FROM item of a generated query, and the tuple that is computed from each of its rows.
struct RowScope {
    const schema::Table* table = nullptr;
    Sql alias{};
    int depth = 0;
    std::uint64_t max_rows = 1;  ///< Over all executions of the subquery.
    std::vector<Sql> values{};
    std::map<const schema::Column*, std::size_t>
        slots{};  ///< The positions of columns in `values`.
    std::set<const schema::Column*> used_columns{};
    bool has_subqueries = false;

    /// Returns a reference to a column, and records its use.
    Sql column(const schema::Column& column) {
        used_columns.insert(&column);
        return Sql(alias).add(".").name(column.name);
    }
    /// Appends a value to the tuple, and returns its position.
    std::size_t add(Sql value) {
        values.push_back(std::move(value));
        return values.size() - 1;
    }
};

/// Creates the scopes of one operation, and enforces its depth and cost limits.
class ScopeFactory {
  public:
    static constexpr int kMaxDepth = 10;
    static constexpr int kMaxScopes = 200;
    static constexpr std::uint64_t kMaxRows = 500'000;

    /// Returns the scope of a subquery that returns at most `rows` rows for each row of `parent`. Fails with 54001 at
    /// `position` if that exceeds a limit.
    Result<RowScope> open(RowScope& parent, const schema::Table* table, std::uint64_t rows,
                          int position);
    /// Returns the most rows that the scopes so far can return together.
    std::uint64_t cost() const { return cost_; }

  private:
    int count_ = 0;
    std::uint64_t cost_ = 0;
};

}  // namespace aerolith::api::graphql

#pragma once

#include <map>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// An UPDATE or DELETE of a table with children is bound once per table. This class turns its volatile or locking
/// subqueries and FROM items into WITH queries, so that all tables see the result of a single evaluation.
class SharedSubqueries {
  public:
    explicit SharedSubqueries(BindContext& context) : context_(context) {}

    /// Replaces the volatile or locking subqueries in `change`, the UPDATE or DELETE of one table, with scans of shared
    /// WITH queries. Skips those without a position in the statement's text, because they cannot be matched between the
    /// tables.
    void share(LogicalOp& change);
    /// Returns `plan` wrapped in the definitions of the shared WITH queries.
    LogicalPtr around(LogicalPtr plan) &&;

  private:
    /// Returns a scan of the WITH query for `key`, which the first call defines as `query`.
    LogicalPtr shared_scan(int key, const LogicalOp& query, std::vector<OutputColumn> columns);

    BindContext& context_;
    /// The shared WITH queries. The key is a subquery's position in the statement's text, or -1, -2, ... for FROM
    /// items.
    std::map<int, std::unique_ptr<LogicalCte>> definitions_;
};

}  // namespace aerolith

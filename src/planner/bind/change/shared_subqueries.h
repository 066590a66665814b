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

    /// Replaces such subqueries in the change of one table. Leaves alone those that have no position
    /// in the statement's text, because they cannot be matched between the tables.
    void share(LogicalOp& change);
    /// Returns `plan` below the definitions of the WITH queries.
    LogicalPtr around(LogicalPtr plan) &&;

  private:
    /// Returns a scan of the WITH query for `key`, which the first call defines as `query`.
    LogicalPtr shared_scan(int key, const LogicalOp& query, std::vector<OutputColumn> columns);

    BindContext& context_;
    /// The key of a subquery is its position in the text; the FROM items count down from -1.
    std::map<int, std::unique_ptr<LogicalCte>> definitions_;
};

}  // namespace aerolith

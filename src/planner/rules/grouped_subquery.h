#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// A correlated aggregate subquery, rewritten as a LEFT JOIN with one grouped query for all outer rows:
///   (SELECT max(b) + 1 FROM u WHERE u.k = t.k)
///   m + 1   ...   LEFT JOIN (SELECT k, max(b) AS m FROM u GROUP BY k) u ON u.k = t.k
/// EXISTS becomes `u.k IS NOT NULL`.
struct GroupedSubquery {
    LogicalPtr groups;  ///< the grouped query, with no rewrite rules applied yet
    std::vector<ExprPtr> conditions;  ///< the conditions of the left join
    ExprPtr value;  ///< replaces the subquery expression; reads the join's columns

    /// Rewrites `call` for a join with `left`. Returns nullopt if the correlation is not just equalities with columns
    /// of `left`, or if the subquery may fail on rows that no outer row selects.
    static std::optional<GroupedSubquery> of(const SubqueryCall& call, const LogicalOp& left);
};

}  // namespace aerolith

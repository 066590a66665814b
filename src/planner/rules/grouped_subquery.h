#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// A correlated subquery that aggregates, as one that does so for all outer rows at once:
///   (SELECT max(b) + 1 FROM u WHERE u.k = t.k)
///   m + 1   ...   LEFT JOIN (SELECT k, max(b) AS m FROM u GROUP BY k) u ON u.k = t.k
/// EXISTS becomes `u.k IS NOT NULL`.
struct GroupedSubquery {
    LogicalPtr groups;                ///< as it was bound: no rule has seen it
    std::vector<ExprPtr> conditions;  ///< of the left join
    ExprPtr value;                    ///< over the join's columns

    /// Nothing: it is correlated otherwise than by equalities with columns of the left side,
    /// or may fail for rows that no outer row asks for.
    static std::optional<GroupedSubquery> of(const SubqueryCall& call, const LogicalOp& left);
};

}  // namespace aerolith

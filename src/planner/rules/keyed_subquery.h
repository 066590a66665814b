#pragma once

#include "planner/rules/domain.h"

namespace aerolith {

/// A correlated subquery as a left join with at most one row for each key of its domain.
struct KeyedSubquery {
    Domain::Keyed rows;
    ExprPtr value;  ///< over the join's columns

    /// `is_always_asked`: of each outer row, so that what it aggregates may fail. Nothing: see
    /// Domain::can_enter().
    static std::optional<KeyedSubquery> of(const Expr& subquery, bool is_always_asked,
                                           Domain& domain, const LogicalOp& outer,
                                           RuleContext& context);
};

}  // namespace aerolith

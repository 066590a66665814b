#pragma once

#include "planner/rules/domain.h"

namespace aerolith {

/// A correlated subquery, rewritten as a LEFT JOIN with at most one row for each combination of outer values (see
/// Domain).
struct KeyedSubquery {
    Domain::Keyed rows;
    ExprPtr value;  ///< replaces the subquery expression; reads the join's columns

    /// Rewrites `subquery`, or returns nullopt if that is not possible (see Domain::can_enter()). `is_always_evaluated`
    /// means that every outer row evaluates the subquery, so its aggregates are allowed to fail.
    static std::optional<KeyedSubquery> of(const Expr& subquery, bool is_always_evaluated,
                                           Domain& domain, const LogicalOp& outer,
                                           RuleContext& context);
};

}  // namespace aerolith

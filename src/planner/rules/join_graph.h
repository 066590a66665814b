#pragma once

#include "planner/cost/estimate.h"

namespace aerolith {

/// A set of relations to be inner-joined in any order, and the conditions between them.
struct JoinGraph {
    struct Condition {
        ExprPtr expr;
        /// Indexes of the relations that `expr` reads, ascending; at least two
        std::vector<std::size_t> relations;
    };
    std::vector<LogicalPtr> relations;
    std::vector<Condition> conditions;

    /// Returns the selectivity of each condition.
    std::vector<double> selectivities(const Estimator& estimator) const {
        std::vector<const Expr*> all;
        all.reserve(conditions.size());
        for (const Condition& condition : conditions) all.push_back(condition.expr.get());
        return estimator.selectivities(all);
    }
};

/// Orders the joins greedily: repeatedly joins the two subplans whose result has the fewest rows, leaving cross
/// products for last. Works for any number of relations. Consumes `graph`.
LogicalPtr join_greedily(JoinGraph& graph, const Estimator& estimator);

}  // namespace aerolith

#pragma once

#include "planner/cost/estimate.h"
#include "planner/hints/plan_hints.h"
#include "planner/rules/join_pairs.h"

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

/// Returns the relations that together have exactly the names `wanted`, or 0. `names` has those of each relation.
inline JoinSet join_set_of(const RelationNames& wanted, const std::vector<RelationNames>& names) {
    JoinSet set = 0;
    RelationNames found;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i].empty() || !std::ranges::includes(wanted, names[i])) continue;
        set |= JoinSet{1} << i;
        found = united(found, names[i]);
    }
    return found == wanted ? set : 0;
}

/// Orders the joins greedily: repeatedly joins the two subplans whose result has the fewest rows, leaving cross
/// products for last. Works for any number of relations. Consumes `graph`.
LogicalPtr join_greedily(JoinGraph& graph, const Estimator& estimator);

}  // namespace aerolith

#pragma once

#include <list>
#include <unordered_map>

#include "functions/eval_context.h"
#include "planner/cost/estimate.h"
#include "planner/physical/path.h"

namespace aerolith {

/// The scan and join methods allowed by the enable_* settings, such as enable_seqscan. A disabled method is still used
/// if there is no alternative.
struct PlanMethods {
    bool seq_scan = true;
    bool index_scan = true;
    bool bitmap_scan = true;  ///< the setting enable_bitmapscan
    bool index_only_scan = true;
    bool hash_join = true;
    bool merge_join = true;
    bool nested_loop = true;
    EvalContext& eval;  ///< reads further settings on demand, which only large plans need
    /// True if the statement reads a security barrier view or a table with row-level security
    bool hides_rows = false;
    std::vector<RelationPtr> partitioned_tables =
        {};  ///< of the statement, whose indexes hints can name

    /// Reads a setting such as enable_memoize, which few statements need.
    bool is_enabled(std::string_view setting) const;
};

/// The cost penalty for using a disabled method.
inline constexpr double kDisabledCost = 1e10;

PlanMethods plan_methods(EvalContext& eval);

/// Finds the paths of the operators of one query. Goals travel down the logical plan, sets of paths
/// travel up, and each result is memoized (Selinger et al., "Access path selection in a relational
/// database management system", 1979; Graefe and McKenna, "The Volcano optimizer generator", 1993).
/// docs/guides/planner.md describes the design. The plan and the estimator must outlive the search.
class PathSearch {
  public:
    PathSearch(const Estimator& estimator, const PlanMethods& methods)
        : estimator(estimator), methods(methods) {}

    /// Returns the non-dominated paths of `op` for `goal`; there is at least one. The set lives as long as the search.
    const PathSet& paths(const LogicalOp& op, const PathGoal& goal);
    const PlanPath& cheapest(const LogicalOp& op) { return *paths(op, {}).cheapest(); }

    /// Adds a path to `set` unless it is dominated.
    template <class Build>
    void offer(PathSet& set, const PathProperties& properties, Build&& build) {
        if (!set.dominates(properties))
            set.insert(paths_.emplace_back(PlanPath{properties, std::forward<Build>(build)}));
    }
    /// Takes ownership of an expression, so that it lives as long as the search.
    const Expr* keep(ExprPtr expr) { return exprs_.emplace_back(std::move(expr)).get(); }
    /// Returns the estimated number of rows of `op` that meet `conditions`, at least 1.
    double rows(const LogicalOp& op, const ConditionList& conditions = {});
    /// Returns whether the search has examined so many PathGoals that it should skip optional alternatives.
    bool is_over_budget() const;

    const Estimator& estimator;
    const PlanMethods& methods;

  private:
    struct Memo {
        std::optional<double> rows;
        std::list<std::pair<PathGoal, PathSet>> goals;
    };

    std::unordered_map<const LogicalOp*, Memo> memos_;
    std::list<PlanPath> paths_;
    std::vector<ExprPtr> exprs_;
    std::size_t goal_count_ = 0;
};

}  // namespace aerolith

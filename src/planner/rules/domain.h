#pragma once

#include "planner/rules/rule.h"

namespace aerolith {

/// Decorrelates a subquery. The domain is the set of outer values that a correlated plan reads, with each combination
/// numbered by a key. Over the domain, the plan runs once for all outer rows (Neumann and Kemper, "Unnesting Arbitrary
/// Queries", 2015). Keys replace the paper's IS NOT DISTINCT FROM joins. That also handles types whose equal values can
/// differ, such as 1.0 and 1.00, and types without equality: for those, each outer row gets its own key.
///
///   WITH domain AS (SELECT *, dense_rank() OVER (ORDER BY a, b) AS key FROM outer)
///   SELECT ... FROM domain JOIN (the plan for each key, a, b of domain) USING (key)
class Domain {
  public:
    /// A decorrelated plan, which produces its rows for all combinations of outer values at once, and the `key` column
    /// that tells which combination a row belongs to.
    struct Keyed {
        LogicalPtr plan;
        OutputColumn key;
        /// Maps each outer column to the plan's column that holds its value. Empty if the plan does not output them.
        std::map<ColumnId, OutputColumn> values = {};
    };

    /// Creates the domain for a subquery of `outer`. `values` are the columns of `outer` that the subquery reads.
    /// `unread` are the columns of `outer` that no operator above it reads.
    Domain(const LogicalOp& outer, std::vector<OutputColumn> values, std::set<ColumnId> unread,
           RuleContext& context);

    /// Returns whether `plan` reads any of the domain's outer columns.
    bool depends(const LogicalOp& plan) const;
    /// Returns whether push_into() can decorrelate `plan`: it cannot fail (total_plan.h), and no result depends on an
    /// unspecified row order.
    bool can_enter(const LogicalOp& plan, const LogicalOp& outer) const;
    /// Rewrites the correlated `plan` to run once for all combinations of outer values. REQUIRES: can_enter().
    Keyed push_into(LogicalPtr plan);

    /// Adds a column to `rows` that is computed by the window function `function`, partitioned by `rows.key` and
    /// `partition`, and returns it.
    OutputColumn add_window(Keyed& rows, std::string_view function, std::vector<SortKey> order = {},
                            std::vector<ExprPtr> partition = {});
    /// Rewrites `expr` to read the outer columns from `rows`, adding those columns to `rows` if necessary.
    void read_values(Keyed& rows, ExprPtr& expr);

    /// Returns the join of `outer` with the decorrelated `rows` on the domain key and `conditions`.
    LogicalPtr join(LogicalPtr outer, JoinKind kind, Keyed rows,
                    std::vector<ExprPtr> conditions) const;
    /// Returns the cost of building and joining the domain, excluding the cost of the decorrelated plan.
    double cost(double outer_rows) const;

  private:
    bool can_enter_limit(const LogicalLimit& limit, const LogicalOp& outer) const;
    /// Returns the WITH query that defines the domain, without its body.
    std::unique_ptr<LogicalCte> define(LogicalPtr outer) const;
    Keyed scan();
    void read_values(Keyed& rows, LogicalOp& op);
    /// Places `op`, whose child has been removed, above `rows` and makes it operate separately for each domain key.
    Keyed put_above(LogicalPtr op, Keyed rows);
    Keyed push_into_join(LogicalPtr op);
    Keyed push_into_aggregate(LogicalPtr op);
    Keyed push_into_limit(const LogicalLimit& limit, LogicalPtr input);
    Keyed push_into_distinct(LogicalPtr op);
    Keyed push_into_arms(LogicalPtr op);
    /// Replaces `sort` with the window function `function` over the same order. Sets `number` to the function's result
    /// column.
    Keyed numbered_in_order(LogicalPtr sort, std::string_view function,
                            std::vector<ExprPtr> partition, OutputColumn& number);

    RuleContext& context_;
    const std::vector<OutputColumn> values_;
    const std::set<ColumnId> unread_;
    const std::uint32_t cte_;
    const OutputColumn key_;
    const bool shares_keys_;  // outer rows with equal values share a key
};

}  // namespace aerolith

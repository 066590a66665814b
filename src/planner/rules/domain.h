#pragma once

#include "planner/rules/rule.h"

namespace aerolith {

/// The values that a correlated plan takes from the outer rows, each combination with a number, its
/// key. Over them the plan runs once for all outer rows (Neumann and Kemper, "Unnesting Arbitrary
/// Queries", 2015). Numbers stand in for the paper's joins by IS NOT DISTINCT FROM, so that it also
/// serves values that are equal without being the same, as 1.0 and 1.00, and those without equality:
/// there each outer row has a key of its own.
///
///   WITH domain AS (SELECT *, dense_rank() OVER (ORDER BY a, b) AS key FROM outer)
///   SELECT ... FROM domain JOIN (the plan for each key, a, b of domain) USING (key)
class Domain {
  public:
    /// Rows of a plan for all keys.
    struct Keyed {
        LogicalPtr plan;
        OutputColumn key;
        /// By outer column: the plan's column with its value. Empty: they are not among them.
        std::map<ColumnId, OutputColumn> values = {};
    };

    /// `values`: columns of `outer`. `unread`: those of its columns that nothing above it reads.
    Domain(const LogicalOp& outer, std::vector<OutputColumn> values, std::set<ColumnId> unread,
           RuleContext& context);

    /// Whether it reads one of the values.
    bool depends(const LogicalOp& plan) const;
    /// Whether push_into() can take it: it is total (total_plan.h), and nothing depends on an order
    /// of rows that is not spelled out.
    bool can_enter(const LogicalOp& plan, const LogicalOp& outer) const;
    Keyed push_into(LogicalPtr plan);

    /// The same rows with one more column, made by the window function of that name for each key.
    OutputColumn add_window(Keyed& rows, std::string_view function, std::vector<SortKey> order = {},
                            std::vector<ExprPtr> partition = {});
    /// Has the expression read the outer columns from the rows, which get them if they have to.
    void read_values(Keyed& rows, ExprPtr& expr);

    /// The outer rows, each with those of its key.
    LogicalPtr join(LogicalPtr outer, JoinKind kind, Keyed rows,
                    std::vector<ExprPtr> conditions) const;
    /// Beside that of the keyed rows.
    double cost(double outer_rows) const;

  private:
    bool can_enter_limit(const LogicalLimit& limit, const LogicalOp& outer) const;
    /// Without a body.
    std::unique_ptr<LogicalCte> define(LogicalPtr outer) const;
    Keyed scan();
    void read_values(Keyed& rows, LogicalOp& op);
    /// The operator, whose child has been taken, above these rows.
    Keyed put_above(LogicalPtr op, Keyed rows);
    Keyed push_into_join(LogicalPtr op);
    Keyed push_into_aggregate(LogicalPtr op);
    Keyed push_into_limit(const LogicalLimit& limit, LogicalPtr input);
    Keyed push_into_distinct(LogicalPtr op);
    Keyed push_into_arms(LogicalPtr op);
    /// In the place of a sort; `number` gets the column of add_window().
    Keyed numbered_in_order(LogicalPtr sort, std::string_view function,
                            std::vector<ExprPtr> partition, OutputColumn& number);

    RuleContext& context_;
    const std::vector<OutputColumn> values_;
    const std::set<ColumnId> unread_;
    const std::uint32_t cte_;
    const OutputColumn key_;
    const bool shares_keys_;  // among outer rows with the same values
};

}  // namespace aerolith

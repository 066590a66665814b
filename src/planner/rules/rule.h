#pragma once

#include <span>
#include <string_view>

#include "functions/eval_context.h"
#include "planner/cost/estimate.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// The state shared by the rewrite rules while they process one statement.
struct RuleContext {
    EvalContext& eval;
    std::uint32_t disabled = 0;  // bit i disables rule i of kRules in rules/list.cpp
    /// `has_barrier_view`: the statement reads a security barrier view. `hides_rows`: it reads such a view or a table
    /// with row-level security. The rules must then keep errors from revealing anything about hidden rows.
    bool has_barrier_view = false, hides_rows = false;
    bool has_cold_tables = false;
    /// An estimator that knows the WITH queries enclosing the current plan.
    Estimator outer{eval};
    /// The next ID for a column or WITH query created by a rule. Starts above all IDs that the binder assigns.
    std::uint32_t next_id = 1u << 30;

    /// The cold partitions that the statement may change, each with the logical plan of its ColdWrite::probe.
    std::vector<std::pair<Oid, std::shared_ptr<LogicalOp>>> cold_writes = {};

    OutputColumn new_column(Type type, std::string name = {}) {
        return {next_id++, std::move(name), type};
    }

    Estimator estimator_for(const LogicalOp& plan) const {
        Estimator estimator = outer;
        estimator.learn(plan);
        return estimator;
    }
};

/// A semantics-preserving rewrite of a logical plan. The source file of each rule gives SQL examples that a broader
/// rule would break.
struct Rule {
    std::string_view name;
    void (*apply)(LogicalPtr& root, RuleContext& context);
    /// True if PostgreSQL applies the same rewrite to every query, so that it determines which errors a query raises
    /// and whether it terminates: SELECT 1 WHERE false AND 1 / 0 = 1
    bool is_expected = false;
};

/// Parses a comma-separated list of rule names into a bit mask by position in kRules (rules/list.cpp). "all" selects
/// every rule without `is_expected`. Fails with 22023 for an unknown name.
Result<std::uint32_t> parse_rules(std::string_view names);

void inline_ctes(LogicalPtr& root, RuleContext& context);
void fold_constants(LogicalPtr& root, RuleContext& context);
void merge_asof_joins(LogicalPtr& root, RuleContext& context);
void narrow_comparisons(LogicalPtr& root, RuleContext& context);
void simplify_sorts(LogicalPtr& root, RuleContext& context);
void postpone_targets(LogicalPtr& root, RuleContext& context);
void factor_disjunctions(LogicalPtr& root, RuleContext& context);
void merge_equalities(LogicalPtr& root, RuleContext& context);
void unnest_subqueries(LogicalPtr& root, RuleContext& context);
void simplify_outer_joins(LogicalPtr& root, RuleContext& context);
void filter_ctes(LogicalPtr& root, RuleContext& context);
void imply_conditions(LogicalPtr& root, RuleContext& context);
void push_filters(LogicalPtr& root, RuleContext& context);
void prune_partitions(LogicalPtr& root, RuleContext& context);
void index_audit_log(LogicalPtr& root, RuleContext& context);
void unnest_aggregates(LogicalPtr& root, RuleContext& context);
void group_distinct(LogicalPtr& root, RuleContext& context);
void move_outer_joins(LogicalPtr& root, RuleContext& context);
void order_joins(LogicalPtr& root, RuleContext& context);
void postpone_subqueries(LogicalPtr& root, RuleContext& context);
void expose_compression(LogicalPtr& root, RuleContext& context);
void read_value_parts(LogicalPtr& root, RuleContext& context);
void prune_columns(LogicalPtr& root, RuleContext& context);
void skip_large_values(LogicalPtr& root, RuleContext& context);

/// Folds the constants in one expression, as fold_constants() does for a whole plan.
void fold_expression(ExprPtr& expr, EvalContext& eval);

/// Applies the rewrite rules that run before `rule` to `root`. Use it for a subplan that `rule` is about to merge into
/// the plan that it is rewriting.
void apply_rules_before(decltype(Rule::apply) rule, LogicalPtr& root, RuleContext& context);

/// Applies all enabled rules to a plan and to the plans of its subqueries.
void apply_rules(LogicalPtr& root, RuleContext& context);

}  // namespace aerolith

#pragma once

#include <span>
#include <string_view>

#include "functions/eval_context.h"
#include "planner/cost/estimate.h"
#include "planner/logical/operators.h"

namespace aerolith {

struct RuleContext {
    EvalContext& eval;
    std::uint32_t disabled = 0;  // by position in all_rules
    /// Whether the statement reads a security barrier view, and whether it reads that or a table with
    /// row security. The rules must then keep errors from revealing anything about hidden rows.
    bool has_barrier_view = false, hides_rows = false;
    /// It knows the WITH queries around the plan at hand.
    Estimator outer{eval};
    /// Of the columns and WITH queries that rules make: beyond all that a binder does.
    std::uint32_t next_id = 1u << 30;

    OutputColumn new_column(Type type, std::string name = {}) {
        return {next_id++, std::move(name), type};
    }

    Estimator estimator_for(const LogicalOp& plan) const {
        Estimator estimator = outer;
        estimator.learn(plan);
        return estimator;
    }
};

/// A rewrite of the whole tree that keeps its meaning. Each file says in SQL what a broader rule
/// would break.
struct Rule {
    std::string_view name;
    void (*apply)(LogicalPtr& root, RuleContext& context);
    /// PostgreSQL does the same to every query, and so it decides which errors a query meets, and
    /// whether it ends: SELECT 1 WHERE false AND 1 / 0 = 1
    bool is_expected = false;
};

/// In the order they run.
std::span<const Rule> all_rules();
/// Rules by name, with commas between, as a bit each; "all" are all but those that are expected.
/// 22023 for an unknown one.
Result<std::uint32_t> parse_rules(std::string_view names);

void inline_ctes(LogicalPtr& root, RuleContext& context);
void fold_constants(LogicalPtr& root, RuleContext& context);
void narrow_comparisons(LogicalPtr& root, RuleContext& context);
void simplify_sorts(LogicalPtr& root, RuleContext& context);
void postpone_targets(LogicalPtr& root, RuleContext& context);
void factor_disjunctions(LogicalPtr& root, RuleContext& context);
void unnest_subqueries(LogicalPtr& root, RuleContext& context);
void simplify_outer_joins(LogicalPtr& root, RuleContext& context);
void filter_ctes(LogicalPtr& root, RuleContext& context);
void imply_conditions(LogicalPtr& root, RuleContext& context);
void push_filters(LogicalPtr& root, RuleContext& context);
void prune_partitions(LogicalPtr& root, RuleContext& context);
void unnest_aggregates(LogicalPtr& root, RuleContext& context);
void group_distinct(LogicalPtr& root, RuleContext& context);
void move_outer_joins(LogicalPtr& root, RuleContext& context);
void order_joins(LogicalPtr& root, RuleContext& context);
void expose_compression(LogicalPtr& root, RuleContext& context);
void prune_columns(LogicalPtr& root, RuleContext& context);
void skip_large_values(LogicalPtr& root, RuleContext& context);

/// What fold_constants() does to each expression.
void fold_expression(ExprPtr& expr, EvalContext& eval);

/// Those that come before one, over a plan that is to become part of what this works on.
void apply_rules_before(decltype(Rule::apply) rule, LogicalPtr& root, RuleContext& context);

/// Runs the rules over a plan and, first, over the plans of its subqueries.
void apply_rules(LogicalPtr& root, RuleContext& context);

}  // namespace aerolith

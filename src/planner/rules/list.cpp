#include "common/name_list.h"
#include "planner/logical/make.h"
#include "planner/rules/foreign/ship.h"
#include "planner/rules/rule.h"

namespace aerolith {
namespace {

constexpr Rule kRules[] = {
    {"inline_ctes", inline_ctes, true},
    {"fold_constants", fold_constants, true},
    {"merge_asof_joins", merge_asof_joins},
    {"narrow_comparisons", narrow_comparisons},
    {"simplify_sorts", simplify_sorts},
    {"postpone_targets", postpone_targets, true},
    {"factor_disjunctions", factor_disjunctions},
    {"merge_equalities", merge_equalities},
    {"unnest_subqueries", unnest_subqueries},
    {"simplify_outer_joins", simplify_outer_joins},
    {"filter_ctes", filter_ctes},
    {"imply_conditions", imply_conditions},
    {"push_filters", push_filters, true},
    {"prune_partitions", prune_partitions},
    {"index_audit_log", index_audit_log},
    {"unnest_aggregates", unnest_aggregates},
    {"group_distinct", group_distinct},
    {"move_outer_joins", move_outer_joins},
    {"order_joins", order_joins},
    {"postpone_subqueries", postpone_subqueries},
    {"expose_compression", expose_compression, true},
    {"read_value_parts", read_value_parts},
    {"prune_columns", prune_columns, true},
    {"skip_large_values", skip_large_values},
};

/// The rewritten plans of uncorrelated subqueries, keyed by their output columns, which all copies of a subquery share.
using Rewritten = std::map<std::vector<ColumnId>, std::shared_ptr<LogicalOp>>;

void apply_to_subqueries(LogicalOp& op, RuleContext& context, Rewritten& rewritten) {
    if (op.kind == LogicalKind::kCte) context.outer.register_cte(op.as<LogicalCte>());
    for_each_node(op, [&](const Expr& node) {
        if (node.kind != ExprKind::kSubquery) return;
        auto& call = const_cast<Expr&>(node).get<SubqueryCall>();
        std::shared_ptr<LogicalOp> own;
        const bool is_shared = !call.columns.empty() && free_columns(*call.plan).empty();
        std::shared_ptr<LogicalOp>& done = is_shared ? rewritten[call.columns] : own;
        if (!done) {
            LogicalPtr plan = call.plan->clone();
            // EXISTS reads no column, so an index may cover the scan.
            if (call.kind == SubqueryKind::kExists) plan = project_above(std::move(plan), {});
            apply_rules(plan, context);
            ship_to_foreign_servers(plan, context);
            read_cold_partitions(plan, context);
            done = std::move(plan);
        }
        call.plan = done;
    });
    for (LogicalPtr& child : op.children) apply_to_subqueries(*child, context, rewritten);
}

}  // namespace

Result<std::uint32_t> parse_rules(std::string_view names) {
    std::uint32_t rules = 0;
    for (const std::string_view name : split_names(names)) {
        std::uint32_t found = 0;
        for (std::size_t i = 0; i < std::size(kRules); ++i)
            if (name == "all" ? !kRules[i].is_expected : kRules[i].name == name)
                found |= std::uint32_t{1} << i;
        if (found == 0)
            return error(SqlState::kInvalidParameterValue, "unrecognized rule \"{}\"", name);
        rules |= found;
    }
    return rules;
}

void apply_rules_before(decltype(Rule::apply) rule, LogicalPtr& root, RuleContext& context) {
    for (std::size_t i = 0; kRules[i].apply != rule; ++i)
        if ((context.disabled >> i & 1) == 0) kRules[i].apply(root, context);
}

void apply_rules(LogicalPtr& root, RuleContext& context) {
    // Rewrite subqueries only after unnesting, so that those that become joins are optimized as part of this plan.
    for (std::size_t i = 0; i < std::size(kRules); ++i) {
        const Rule& rule = kRules[i];
        if (Rewritten rewritten; rule.apply == prune_columns)
            apply_to_subqueries(*root, context, rewritten);
        if ((context.disabled >> i & 1) == 0) rule.apply(root, context);
    }
}

}  // namespace aerolith

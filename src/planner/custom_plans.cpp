#include "planner/custom_plans.h"

#include "planner/logical/parameters.h"
#include "planner/planner.h"
#include "planner/rules/condition_order.h"

namespace aerolith {
namespace {

/// The number of custom plans from which their average cost is estimated.
constexpr std::size_t kTrialPlans = 5;
/// Replanning adds little overhead once the generic plan costs more than this multiple of the planning cost.
constexpr double kMaxUnpreparedCost = 5;

/// Returns whether a parameter can decide which rows are read, or how many.
bool has_deciding_parameter(const LogicalOp& op, bool is_in_subquery) {
    const bool decides = is_in_subquery || !(is_modify(op.kind) || op.kind == LogicalKind::kValues);
    bool found = false;
    for_each_node(op, [&](const Expr& node) {
        found = found || (decides && node.kind == ExprKind::kParameter) ||
                (node.kind == ExprKind::kSubquery &&
                 has_deciding_parameter(*node.get<SubqueryCall>().plan, true));
    });
    return found || std::ranges::any_of(op.children, [&](const LogicalPtr& child) {
               return has_deciding_parameter(*child, is_in_subquery);
           });
}

/// Returns whether constant folding could raise an error once the parameters have values.
bool may_fail_folding(const Expr& expr) {
    return any_node(expr, [](const Expr& node) {
        return !is_harmless_node(node) && node.kind != ExprKind::kSubquery &&
               contains_kind(node, ExprKind::kParameter) &&
               !contains_kind(node, ExprKind::kColumn) &&
               volatility_of(node) == Volatility::kImmutable;
    });
}

/// Returns whether every run of the plan computes all of its expressions.
bool computes_everything(const LogicalOp& plan) {
    if (plan.kind != LogicalKind::kInsert ||
        (plan.child().kind != LogicalKind::kEmpty && plan.child().kind != LogicalKind::kValues))
        return false;
    using Action = ConflictClause::Action;
    const auto& insert = plan.as<LogicalInsert>();
    bool has_branch = insert.conflict.action == Action::kUpdate ||
                      (insert.conflict.action == Action::kNothing && insert.returning.present);
    for_each_operator(plan, [&](const LogicalOp& op) {
        for_each_expr(op, [&](const Expr& expr) {
            for (const ExprKind kind : {ExprKind::kCase, ExprKind::kCoalesce, ExprKind::kAnd,
                                        ExprKind::kOr, ExprKind::kSubquery})
                has_branch = has_branch || (contains_kind(expr, kind) && may_fail_folding(expr));
        });
    });
    return !has_branch;
}

bool may_fail_folding(const LogicalOp& plan) {
    if (computes_everything(plan)) return false;
    bool found = false;
    for_each_operator(plan, [&](const LogicalOp& op) {
        for_each_expr(op, [&](const Expr& expr) { found = found || may_fail_folding(expr); });
    });
    return found;
}

}  // namespace

std::unique_ptr<CustomPlans> CustomPlans::make(const BoundStatement& bound,
                                               ParameterOrigin origin) {
    if (deeper_than(*bound.plan, kMaxPlanDepth)) return nullptr;
    const bool must_fold = origin == ParameterOrigin::kLiterals && may_fail_folding(*bound.plan);
    const bool may_differ = (origin == ParameterOrigin::kLiterals || !bound.tables.empty()) &&
                            has_deciding_parameter(*bound.plan, false);
    return must_fold || may_differ ? std::make_unique<CustomPlans>(bound, origin, must_fold)
                                   : nullptr;
}

bool CustomPlans::wants_custom_plan(const PhysicalPlan& generic, EvalContext& eval) const {
    const double planning = kPlanningCost * static_cast<double>(tables_.size() + 1);
    if (origin_ != ParameterOrigin::kLiterals) {
        const Result<std::string> mode = eval.setting("plan_cache_mode", true);
        if (mode.ok() && *mode != "auto") return *mode == "force_custom_plan";
    }
    if (origin_ != ParameterOrigin::kPrepared &&
        (must_fold_ || generic.has_risky_estimate || generic.cost > planning * kMaxUnpreparedCost))
        return true;
    if (generic.cost <= planning && !generic.has_risky_estimate) return false;
    return custom_count_ < kTrialPlans ||
           custom_cost_ / static_cast<double>(custom_count_) + planning < generic.cost;
}

PhysicalPlanPtr CustomPlans::choose(const PhysicalPlanPtr& generic, std::span<const Value> values,
                                    EvalContext& eval, const PlanHints* hints) {
    if (values.empty() || !wants_custom_plan(*generic, eval)) return generic;
    LogicalPtr plan = plan_->clone();
    substitute_parameters(*plan, values);
    PhysicalPlanPtr custom = plan_query(std::move(plan), tables_, eval, is_for_cursor_, hints);
    ++custom_count_;
    // The generic plan raises a constant expression's error only if a row reaches that expression.
    if (custom->constant_error && origin_ != ParameterOrigin::kLiterals) custom = generic;
    custom_cost_ += custom->cost;
    return custom;
}

}  // namespace aerolith

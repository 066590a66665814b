#include "planner/custom_plans.h"

#include "planner/logical/parameters.h"
#include "planner/planner.h"

namespace aerolith {
namespace {

/// So many custom plans show what they cost on average.
constexpr std::size_t kTrialPlans = 5;

void substitute_parameters(LogicalOp& op, std::span<const Value> values) {
    replace_parameters(op, [&](ExprPtr& node) {
        const std::uint32_t index = node->get<ParameterRef>().index;
        if (index >= values.size()) return;
        Value value = values[index];
        if (!value.is_null() && value.type().oid != node->type.oid) return;
        value.set_type(node->type);
        node = make_constant(std::move(value), node->location);
    });
}

/// Returns whether a parameter can decide which rows are read, or how many.
bool has_deciding_parameter(const LogicalOp& op, bool is_in_subquery) {
    const bool decides = is_in_subquery || !(is_modify(op.kind) || op.kind == LogicalKind::kValues);
    bool found = false;
    for_each_expr(op, [&](const Expr& expr) {
        walk(expr, [&](const Expr& node) {
            found = found || (decides && node.kind == ExprKind::kParameter) ||
                    (node.kind == ExprKind::kSubquery &&
                     has_deciding_parameter(*node.get<SubqueryCall>().plan, true));
        });
    });
    return found || std::ranges::any_of(op.children, [&](const LogicalPtr& child) {
               return has_deciding_parameter(*child, is_in_subquery);
           });
}

}  // namespace

std::unique_ptr<CustomPlans> CustomPlans::make(const BoundStatement& bound) {
    if (bound.tables.empty() || deeper_than(*bound.plan, kMaxPlanDepth) ||
        !has_deciding_parameter(*bound.plan, false))
        return nullptr;
    return std::make_unique<CustomPlans>(bound.plan->clone(), bound.tables);
}

bool CustomPlans::wants_custom_plan(const PhysicalPlan& generic, EvalContext& eval) const {
    const Result<std::string> mode = eval.setting("plan_cache_mode", true);
    if (mode.ok() && *mode != "auto") return *mode == "force_custom_plan";
    const double planning = kPlanningCost * static_cast<double>(tables_.size() + 1);
    if (generic.cost <= planning && !generic.has_risky_estimate) return false;
    return custom_count_ < kTrialPlans ||
           custom_cost_ / static_cast<double>(custom_count_) + planning < generic.cost;
}

PhysicalPlanPtr CustomPlans::choose(const PhysicalPlanPtr& generic, std::span<const Value> values,
                                    EvalContext& eval) {
    if (values.empty() || !wants_custom_plan(*generic, eval)) return generic;
    LogicalPtr plan = plan_->clone();
    substitute_parameters(*plan, values);
    PhysicalPlanPtr custom = plan_query(std::move(plan), tables_, eval);
    ++custom_count_;
    // The generic plan raises the error of a constant only if a row reaches it.
    if (custom->constant_error) custom = generic;
    custom_cost_ += custom->cost;
    return custom;
}

}  // namespace aerolith

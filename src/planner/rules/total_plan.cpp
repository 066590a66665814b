#include "planner/rules/total_plan.h"

#include "functions/registry.h"
#include "planner/logical/comparisons.h"
#include "planner/rules/condition_order.h"

namespace aerolith {
namespace {

/// Sums of floats, money and intervals can overflow.
bool is_total_aggregate(const AggregateFunction& function, const Expr& call) {
    const std::string_view name = function.signature.name;
    if (!is_plain_aggregate(function)) return false;
    if (name != "sum" && name != "avg") return true;
    const Oid of = call.children[0]->type.oid;
    return is_integer_type(of) || of == type_oid::kNumeric;
}

bool is_total_call(const Expr& expr) {
    if (expr.kind == ExprKind::kAggregate)
        return is_total_aggregate(*expr.get<AggregateCall>().function, expr);
    if (expr.kind != ExprKind::kWindow) return true;
    const auto& call = expr.get<WindowCall>();
    if (call.aggregate) return is_total_aggregate(*call.aggregate, expr);
    const WindowKind kind = call.function->spec->kind;
    return kind == WindowKind::kRowNumber || kind == WindowKind::kRank ||
           kind == WindowKind::kDenseRank;
}

}  // namespace

bool is_plain_aggregate(const AggregateFunction& function) {
    constexpr std::string_view kNames[] = {"count", "sum",      "avg",    "min",
                                           "max",   "bool_and", "bool_or"};
    return Registry::instance().aggregate(function.spec->oid) == &function &&
           std::ranges::count(kNames, function.signature.name) > 0;
}

bool is_count(const AggregateItem& item) {
    return item.call->get<AggregateCall>().function->signature.name == "count";
}

bool has_total_expressions(const LogicalOp& op) {
    bool is_total = true;
    for_each_expr(op, [&](const Expr& expr) {
        is_total = is_total && !may_fail(expr) && !contains_kind(expr, ExprKind::kSubquery) &&
                   is_total_call(expr);
    });
    return is_total;
}

bool is_total_plan(const LogicalOp& op, const LogicalOp& left) {
    using enum LogicalKind;
    if (op.kind == kCteScan) return reads_cte(left, {op.as<LogicalCteScan>().cte});
    constexpr LogicalKind kTotal[] = {kEmpty, kScan,         kValues,    kFilter,   kProject,
                                      kJoin,  kSetOperation, kAggregate, kDistinct, kSort};
    return std::ranges::count(kTotal, op.kind) > 0 && has_total_expressions(op) &&
           (op.kind != kValues || !op.as<LogicalValues>().past) &&
           std::ranges::all_of(op.children,
                               [&](const auto& child) { return is_total_plan(*child, left); });
}

}  // namespace aerolith

#include "functions/registry.h"
#include "planner/logical/comparisons.h"
#include "planner/rules/rule.h"
#include "types/datetime/calendar.h"

/// Rewrites the comparison of a date with a constant timestamp, such as the result of adding an interval, as a
/// comparison of dates. Indexes, zone maps and statistics work only with the column's type. The timestamp is rounded up
/// or down as the operator requires:
///   SELECT * FROM t WHERE day < timestamp '2020-01-01 12:00'      -- day < '2020-01-02'
/// The rule does not apply to timestamptz, because the time zone may change while the plan is cached.
namespace aerolith {
namespace {

void narrow(Expr& condition) {
    using Kind = OperatorSpec::Kind;
    if (condition.kind == ExprKind::kAnd || condition.kind == ExprKind::kOr ||
        condition.kind == ExprKind::kNot)
        for (ExprPtr& part : condition.children) narrow(*part);
    if (condition.kind != ExprKind::kFunction || condition.children.size() != 2) return;
    FunctionCall& call = condition.get<FunctionCall>();
    const bool is_mirrored = condition.children[0]->is_constant();
    ExprPtr& bound = condition.children[!is_mirrored];
    if (!call.op || call.op->kind == Kind::kOther || call.function->routine ||
        condition.children[is_mirrored]->type.oid != type_oid::kDate ||
        bound->type.oid != type_oid::kTimestamp || !bound->is_non_null_constant())
        return;
    const auto moment = bound->value().as<std::int64_t>();
    if (is_infinite_timestamp(moment)) return;
    std::int64_t day = floor_div(moment, kMicrosPerDay);
    if (moment % kMicrosPerDay != 0) {
        const Kind kind = is_mirrored ? mirrored(call.op->kind) : call.op->kind;
        if (kind == Kind::kEqual || kind == Kind::kNotEqual) return;
        day += kind == Kind::kLess || kind == Kind::kGreaterEqual;
    }
    const Registry& registry = Registry::instance();
    call.op = registry.find_operator(call.op->name, type_oid::kDate, type_oid::kDate);
    call.function = registry.scalar(call.op->function);
    bound = make_constant(Value::of({type_oid::kDate}, static_cast<std::int32_t>(day)),
                          bound->location);
}

}  // namespace

void narrow_comparisons(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) narrow_comparisons(child, context);
    if (root->kind == LogicalKind::kFilter || root->kind == LogicalKind::kJoin)
        for_each_expr(*root, [](ExprPtr& condition) { narrow(*condition); });
    if (root->kind != LogicalKind::kScan) return;
    // Conditions are matched structurally against index predicates, so rewrite those too.
    for (IndexExpressions& index : root->as<LogicalScan>().index_expressions)
        for (ExprPtr& condition : index.predicate) narrow(*condition);
}

}  // namespace aerolith

#include "planner/rules/correlation.h"
#include "planner/rules/rule.h"

/// Turns EXISTS and IN in WHERE into semi joins, and NOT EXISTS into an anti join. NOT IN is not converted: a NULL
/// among the results makes it unknown for every row, which an anti join would let pass:
///   SELECT 1 WHERE 1 NOT IN (SELECT NULL::int)
/// Nor is a correlation below LIMIT or an aggregate, which would see the rows for all outer rows at once:
///   SELECT * FROM t WHERE EXISTS (SELECT count(*) FROM u WHERE u.a = t.a)
namespace aerolith {
namespace {

/// Returns the join that replaces the condition, or null if this rule does not apply to it.
std::unique_ptr<LogicalJoin> join_for(const Expr& condition, RuleContext& context) {
    bool negated = condition.kind == ExprKind::kNot;
    const Expr& inner = negated ? *condition.children.front() : condition;
    if (inner.kind != ExprKind::kSubquery) return nullptr;
    const auto& call = inner.get<SubqueryCall>();
    bool exists = call.kind == SubqueryKind::kExists;
    bool any = call.kind == SubqueryKind::kAny && !negated;
    if (!exists && !any) return nullptr;
    // An uncorrelated EXISTS runs once, before the scans that it guards.
    if (exists && free_columns(*call.plan).empty()) return nullptr;
    if (any && contains_kind(*call.comparison, ExprKind::kSubquery)) return nullptr;
    auto join = std::make_unique<LogicalJoin>();
    join->join = negated ? JoinKind::kAnti : JoinKind::kSemi;
    LogicalPtr plan = call.plan->clone();
    apply_rules_before(unnest_subqueries, plan, context);
    if (!pull_correlated(plan, join->conditions)) return nullptr;
    if (any) split_conjunction(call.comparison->clone(), join->conditions);
    join->children.push_back(nullptr);
    join->children.push_back(std::move(plan));
    return join;
}

}  // namespace

void unnest_subqueries(LogicalPtr& op, RuleContext& context) {
    for (LogicalPtr& child : op->children) unnest_subqueries(child, context);
    if (op->kind != LogicalKind::kFilter) return;
    auto& filter = op->as<LogicalFilter>();
    if (filter.is_barrier) return;
    std::vector<ExprPtr> kept;
    for (ExprPtr& condition : filter.conditions) {
        std::unique_ptr<LogicalJoin> join = join_for(*condition, context);
        if (!join) {
            kept.push_back(std::move(condition));
            continue;
        }
        unnest_subqueries(join->children[1], context);
        join->children[0] = std::move(filter.children.front());
        filter.children.front() = std::move(join);
    }
    filter.conditions = std::move(kept);
    if (filter.conditions.empty()) op = LogicalPtr(std::move(filter.children.front()));
}

}  // namespace aerolith

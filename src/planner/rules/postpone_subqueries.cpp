#include "planner/rules/lift_items.h"
#include "planner/rules/rule.h"

/// Moves the subqueries in the select list of a view or derived table above an inner join that discards most of its
/// rows:
///   SELECT * FROM (SELECT a, (SELECT ... WHERE x = a) FROM t) v JOIN few ON v.a = few.a OR v.a = few.b
/// An outer join must produce NULL instead of the subquery's value for a missing row, and a volatile subquery must run
/// once for each row of t, so both are left alone.
namespace aerolith {
namespace {

bool discards_most_rows(const LogicalJoin& join, const LogicalOp& input,
                        const Estimator& estimator) {
    constexpr double kMinReduction = 2;
    if (!contains_operator(input, {LogicalKind::kVirtualScan}))
        return estimator.rows(join) * kMinReduction <= estimator.rows(input);
    // System tables have no statistics. An equality looks up only the matching rows, but a disjunction reads them all.
    return std::ranges::any_of(
        join.conditions, [](const ExprPtr& condition) { return condition->kind == ExprKind::kOr; });
}

void lift_above_join(LogicalPtr& op, std::size_t side, const LogicalOp& root,
                     RuleContext& context) {
    auto& join = op->as<LogicalJoin>();
    auto& project = join.child(side).as<LogicalProject>();
    std::set<ColumnId> compared;
    const auto is_lifted = [&](const ProjectItem& item) {
        return contains_kind(*item.expr, ExprKind::kSubquery) &&
               !compared.contains(item.column.id) && !reads_no_columns(*item.expr);
    };
    for (const ExprPtr& condition : join.conditions) collect_columns(*condition, compared);
    if (std::ranges::none_of(project.items, is_lifted) || !is_repeatable(project)) return;
    if (discards_most_rows(join, project, context.estimator_for(root)))
        lift_items(op, project, is_lifted);
}

void postpone_subqueries_in(LogicalPtr& op, const LogicalOp& root, RuleContext& context) {
    // These operators evaluate their input again for a row that changed concurrently.
    if (op->kind == LogicalKind::kLockRows || is_modify(op->kind)) return;
    for (LogicalPtr& child : op->children) postpone_subqueries_in(child, root, context);
    for (std::size_t side = 0; side < 2 && op->kind == LogicalKind::kJoin; ++side) {
        const auto& join = op->as<LogicalJoin>();
        if (join.join == JoinKind::kInner && !join.lateral &&
            join.child(side).kind == LogicalKind::kProject)
            lift_above_join(op, side, root, context);
    }
}

}  // namespace

void postpone_subqueries(LogicalPtr& root, RuleContext& context) {
    postpone_subqueries_in(root, *root, context);
}

}  // namespace aerolith

#include "planner/logical/null_propagation.h"
#include "planner/rules/rule.h"

/// Turns an outer join into an inner join if a condition above it rejects all NULL-extended rows. The condition must be
/// false or NULL whenever all columns of the nullable side are NULL:
///   SELECT * FROM a LEFT JOIN b ON a.x = b.x WHERE b.x IS NULL              -- must stay an outer join
///   SELECT * FROM a LEFT JOIN b ON a.x = b.x WHERE (b.x IS NOT NULL) = false  -- this one too
namespace aerolith {
namespace {

/// The conditions that a row must satisfy above an operator. The plan owns the expressions.
using ConditionsAbove = std::vector<const Expr*>;

bool drops_missing(const ConditionsAbove& conditions, const LogicalOp& side) {
    if (conditions.empty()) return false;
    const std::set<ColumnId> missing = output_column_set(side);
    return std::ranges::any_of(
        conditions, [&](const Expr* condition) { return rejects_nulls(*condition, missing); });
}

void add(const std::vector<ExprPtr>& more, ConditionsAbove& conditions) {
    for (const ExprPtr& condition : more) conditions.push_back(condition.get());
}

void simplify_join(LogicalJoin& join, ConditionsAbove& conditions) {
    if (join.join == JoinKind::kLeft || keeps_unmatched_right(join.join)) {
        // A full join can lose its NULL extension on just one side, and then becomes a left or right join.
        const bool needs_left =
            join.join != JoinKind::kLeft && drops_missing(conditions, join.child(0));
        const bool needs_right =
            join.join != JoinKind::kRight && drops_missing(conditions, join.child(1));
        if (join.join == JoinKind::kFull && needs_left != needs_right)
            join.join = needs_left ? JoinKind::kLeft : JoinKind::kRight;
        else if (needs_left || needs_right)
            join.join = JoinKind::kInner;
    }
    if (join.join == JoinKind::kInner || join.join == JoinKind::kSemi)
        add(join.conditions, conditions);
}

void simplify(LogicalOp& op, ConditionsAbove conditions) {
    if (op.kind == LogicalKind::kFilter)
        add(op.as<LogicalFilter>().conditions, conditions);
    else if (op.kind == LogicalKind::kJoin)
        simplify_join(op.as<LogicalJoin>(), conditions);
    else if (op.kind != LogicalKind::kSort)
        conditions.clear();
    for (LogicalPtr& child : op.children) simplify(*child, conditions);
}

}  // namespace

void simplify_outer_joins(LogicalPtr& root, RuleContext&) {
    simplify(*root, {});
}

}  // namespace aerolith

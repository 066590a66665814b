#include "planner/logical/comparisons.h"
#include "planner/rules/rule.h"

/// Turns an outer join into an inner join if a condition above it rejects all NULL-extended rows. The condition must be
/// false or NULL whenever all columns of the nullable side are NULL:
///   SELECT * FROM a LEFT JOIN b ON a.x = b.x WHERE b.x IS NULL              -- must stay an outer join
///   SELECT * FROM a LEFT JOIN b ON a.x = b.x WHERE (b.x IS NOT NULL) = false  -- this one too
namespace aerolith {
namespace {

using Columns = std::set<ColumnId>;

/// Returns whether the array is known to be non-empty. Only then does a NULL scalar make the comparison NULL: `NULL >
/// ALL ('{}')` is true.
bool has_elements(const Expr& array) {
    const std::optional<std::vector<Value>> constants = constant_elements(array);
    return constants ? !constants->empty()
                     : array.kind == ExprKind::kArray && !array.children.empty();
}

/// Returns whether the expression is NULL when all columns in `missing` are NULL.
bool becomes_null(const Expr& expr, const Columns& missing) {
    auto child_does = [&](const ExprPtr& child) { return becomes_null(*child, missing); };
    switch (expr.kind) {
        case ExprKind::kColumn:
            return missing.contains(expr.column());
        case ExprKind::kConstant:
            return expr.value().is_null();
        case ExprKind::kRelabel:
        case ExprKind::kInOut:
        case ExprKind::kTypmod:
        case ExprKind::kNot:
        case ExprKind::kArrayCast:
            return child_does(expr.children.front());
        case ExprKind::kFunction:
            return expr.call().function->spec->nulls == Nulls::kReturnNull &&
                   std::ranges::any_of(expr.children, child_does);
        case ExprKind::kAnyAll:
            if (expr.get<AnyAllCall>().comparison->spec->nulls != Nulls::kReturnNull) return false;
            return child_does(expr.children[1]) ||
                   (has_elements(*expr.children[1]) && child_does(expr.children[0]));
        case ExprKind::kAnd:  // false AND NULL is false, true OR NULL true
        case ExprKind::kOr:
        case ExprKind::kCoalesce:
            return std::ranges::all_of(expr.children, child_does);
        default:
            return false;
    }
}

/// Returns whether the condition is certainly true when all columns in `missing` are NULL.
bool is_met(const Expr& condition, const Columns& missing) {
    return condition.kind == ExprKind::kIsNull &&
           becomes_null(*condition.children.front(), missing);
}

/// Returns whether the condition is false or NULL when all columns in `missing` are NULL.
bool rejects(const Expr& condition, const Columns& missing) {
    auto child_does = [&](const ExprPtr& child) { return rejects(*child, missing); };
    switch (condition.kind) {
        case ExprKind::kAnd:
            return std::ranges::any_of(condition.children, child_does);
        case ExprKind::kOr:
            return std::ranges::all_of(condition.children, child_does);
        case ExprKind::kNot:
            return becomes_null(*condition.children.front(), missing) ||
                   is_met(*condition.children.front(), missing);
        case ExprKind::kIsNotNull:
            return becomes_null(*condition.children.front(), missing);
        case ExprKind::kBooleanTest: {
            const BooleanTestKind test = condition.get<BooleanTestKind>();
            const bool wants_value = test == BooleanTestKind::kTrue ||
                                     test == BooleanTestKind::kFalse ||
                                     test == BooleanTestKind::kNotUnknown;
            return wants_value && becomes_null(*condition.children.front(), missing);
        }
        case ExprKind::kAnyAll: {
            const auto& call = condition.get<AnyAllCall>();
            // ANY of no elements is false.
            const bool strict = call.comparison->spec->nulls == Nulls::kReturnNull && !call.all;
            return (strict && becomes_null(*condition.children[0], missing)) ||
                   becomes_null(condition, missing);
        }
        default:
            return becomes_null(condition, missing);
    }
}

/// The conditions that a row must satisfy above an operator. The plan owns the expressions.
using ConditionsAbove = std::vector<const Expr*>;

bool drops_missing(const ConditionsAbove& conditions, const LogicalOp& side) {
    if (conditions.empty()) return false;
    const std::vector<ColumnId> ids = output_columns(side);
    const Columns missing(ids.begin(), ids.end());
    return std::ranges::any_of(conditions,
                               [&](const Expr* condition) { return rejects(*condition, missing); });
}

void add(const std::vector<ExprPtr>& more, ConditionsAbove& conditions) {
    for (const ExprPtr& condition : more) conditions.push_back(condition.get());
}

void simplify_join(LogicalJoin& join, ConditionsAbove& conditions) {
    if (join.join == JoinKind::kLeft || join.join == JoinKind::kRight ||
        join.join == JoinKind::kFull) {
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
    switch (op.kind) {
        case LogicalKind::kFilter:
            add(static_cast<LogicalFilter&>(op).conditions, conditions);
            break;
        case LogicalKind::kJoin:
            simplify_join(static_cast<LogicalJoin&>(op), conditions);
            break;
        case LogicalKind::kSort:
            break;
        default:
            conditions.clear();
            break;
    }
    for (LogicalPtr& child : op.children) simplify(*child, conditions);
}

}  // namespace

void simplify_outer_joins(LogicalPtr& root, RuleContext&) {
    simplify(*root, {});
}

}  // namespace aerolith

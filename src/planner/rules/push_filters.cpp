#include "planner/logical/comparisons.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/rule.h"

/// Conditions move down to where their columns come from. Not past LIMIT, which chose its rows
/// before the filter:
///   SELECT * FROM (SELECT * FROM t ORDER BY a LIMIT 1) s WHERE a > 5
/// nor past a window or DISTINCT ON except on their keys, nor into the inner side of an outer join from above, nor when they or the
/// columns they read are volatile:
///   SELECT * FROM (SELECT random() r, count(*) FROM t GROUP BY 1) s WHERE r > 0.5
/// One that may fail stays above what a subquery leaves out (condition_order.h).
namespace aerolith {
namespace {

using Conditions = std::vector<PushedCondition>;

std::set<ColumnId> columns_of(const LogicalOp& op) {
    std::set<ColumnId> ids;
    for (ColumnId id : output_columns(op)) ids.insert(id);
    return ids;
}

bool reads_any(const Expr& condition, const std::set<ColumnId>& ids) {
    std::set<ColumnId> read;
    collect_columns(condition, read);
    for (ColumnId id : read) {
        if (ids.contains(id)) return true;
    }
    return false;
}

bool is_volatile(const Expr& condition) {
    return volatility_of(condition) == Volatility::kVolatile;
}

/// Whether it may be computed elsewhere, or twice.
bool is_free(const Expr& expr) {
    return !is_volatile(expr) && !contains_kind(expr, ExprKind::kSubquery);
}

void place_filter(LogicalPtr& op, Conditions conditions) {
    if (conditions.empty()) return;
    auto filter = std::make_unique<LogicalFilter>();
    filter->conditions = in_order(std::move(conditions));
    filter->children.push_back(std::move(op));
    op = std::move(filter);
}

void push(LogicalPtr& op, Conditions conditions, int level);

void push_into_join(LogicalPtr& op, Conditions conditions, int level) {
    auto& join = static_cast<LogicalJoin&>(*op);
    std::set<ColumnId> left = columns_of(join.child(0)), right = columns_of(join.child(1));
    Conditions to_left, to_right, stay, above;
    bool keeps_left = join.join != JoinKind::kRight &&
                      join.join != JoinKind::kFull;  // left rows are not NULL-extended
    bool keeps_right = join.join == JoinKind::kInner || join.join == JoinKind::kRight;
    for (PushedCondition& condition : conditions) {
        bool l = reads_any(*condition.expr, left), r = reads_any(*condition.expr, right);
        const bool movable = !is_volatile(*condition.expr);
        if (movable && !r && keeps_left)
            to_left.push_back(std::move(condition));
        else if (movable && !l && r && keeps_right)
            to_right.push_back(std::move(condition));
        else if (movable && join.join == JoinKind::kInner)
            stay.push_back(std::move(condition));
        else
            above.push_back(std::move(condition));
    }
    for (ExprPtr& condition : join.conditions) {
        bool l = reads_any(*condition, left), r = reads_any(*condition, right);
        bool movable = !is_volatile(*condition);
        bool left_side = movable && l && !r &&
                         (join.join == JoinKind::kInner || join.join == JoinKind::kRight ||
                          join.join == JoinKind::kSemi);
        bool right_side =
            movable && !l && r && join.join != JoinKind::kRight && join.join != JoinKind::kFull;
        (left_side    ? to_left
         : right_side ? to_right
                      : stay)
            .push_back({std::move(condition), level});
    }
    join.conditions = in_order(std::move(stay));
    push(join.children[0], std::move(to_left), level);
    push(join.children[1], std::move(to_right), level);
    place_filter(op, std::move(above));
}

/// Replaces references to a projection's columns by what they stand for.
void substitute(ExprPtr& condition, const std::vector<ProjectItem>& items) {
    rewrite(condition, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn) return;
        for (const ProjectItem& item : items) {
            if (item.column.id != node->column()) continue;
            node = item.expr->clone();
            return;
        }
    });
}

/// Whether all conditions of the query come together at one place.
bool reads_one_relation(const LogicalOp& op) {
    switch (op.kind) {
        case LogicalKind::kFilter:
        case LogicalKind::kProject:
        case LogicalKind::kSort:
        case LogicalKind::kAggregate:
        case LogicalKind::kDistinct:
        case LogicalKind::kLockRows:
            return reads_one_relation(op.child());
        default:
            return op.children.empty();
    }
}

/// Past the items of a projection or the keys of a grouping: `level` is that of the query below.
void push_past(LogicalPtr& op, const std::vector<ProjectItem>& items,
               const std::set<ColumnId>& computed, Conditions conditions, int level) {
    if (conditions.empty()) return push(op->children.front(), {}, level);
    Conditions below, above;
    std::set<ColumnId> fixed = computed;
    for (const ProjectItem& item : items) {
        if (!is_free(*item.expr)) fixed.insert(item.column.id);
    }
    const bool in_one_place = reads_one_relation(op->child());
    int innermost_above = 0;
    for (PushedCondition& condition : conditions) {
        if (!is_free(*condition.expr) || reads_any(*condition.expr, fixed)) {
            innermost_above = std::max(innermost_above, condition.level);
            above.push_back(std::move(condition));
        } else {
            below.push_back(std::move(condition));
        }
    }
    // What may fail overtakes no condition from further inside.
    auto waits = [&](const PushedCondition& condition) {
        const bool is_first = in_one_place && condition.level >= innermost_above;
        return !is_first && may_fail(*condition.expr);
    };
    auto waiting = std::stable_partition(below.begin(), below.end(), std::not_fn(waits));
    std::move(waiting, below.end(), std::back_inserter(above));
    below.erase(waiting, below.end());
    for (PushedCondition& condition : below) substitute(condition.expr, items);
    push(op->children.front(), std::move(below), level);
    place_filter(op, std::move(above));
}

void push_past_aggregate(LogicalPtr& op, Conditions conditions, int level) {
    const auto& aggregate = static_cast<const LogicalAggregate&>(*op);
    if (aggregate.groups.empty()) {
        push(op->children.front(), {}, level);
        return place_filter(op, std::move(conditions));
    }
    std::set<ColumnId> computed;
    for (const AggregateItem& item : aggregate.aggregates) computed.insert(item.column.id);
    push_past(op, aggregate.groups, computed, std::move(conditions), level);
}

/// Past what treats alike rows alike, or locks them: a locked row has to meet the conditions once
/// more, should it have changed.
void push_free(LogicalPtr& op, Conditions conditions, int level) {
    Conditions below, above;
    for (PushedCondition& condition : conditions)
        (is_free(*condition.expr) ? below : above).push_back(std::move(condition));
    if (op->kind == LogicalKind::kLockRows) {
        auto& recheck = static_cast<LogicalLockRows&>(*op).recheck;
        for (const PushedCondition& condition : below) recheck.push_back(condition.expr->clone());
    }
    push(op->children.front(), std::move(below), level);
    place_filter(op, std::move(above));
}

/// Past an operator that treats each group of `keys` separately: the conditions on those keys keep
/// or drop whole groups.
void push_into_groups(LogicalPtr& op, const std::vector<ExprPtr>& keys, Conditions conditions,
                      int level) {
    std::set<ColumnId> others = columns_of(*op);
    for (const ExprPtr& key : keys)
        if (key->kind == ExprKind::kColumn && has_one_form(key->type)) others.erase(key->column());
    Conditions below, above;
    for (PushedCondition& condition : conditions) {
        const Expr& expr = *condition.expr;
        const bool moves = is_free(expr) && !may_fail(expr) && !reads_any(expr, others);
        (moves ? below : above).push_back(std::move(condition));
    }
    push(op->children.front(), std::move(below), level);
    place_filter(op, std::move(above));
}

/// Each arm of a set operation gets the conditions over its own columns.
void push_into_arms(LogicalPtr& op, Conditions conditions, int level) {
    const auto& append = static_cast<const LogicalSetOperation&>(*op);
    const bool all_are_free = std::ranges::all_of(
        conditions, [](const PushedCondition& condition) { return is_free(*condition.expr); });
    std::set<ColumnId> ambiguous;
    for (const OutputColumn& column : append.columns)
        if (!append.is_append() && !has_one_form(column.type)) ambiguous.insert(column.id);
    Conditions below, above;
    for (PushedCondition& condition : conditions) {
        const Expr& expr = *condition.expr;
        const bool moves = (append.is_append() && all_are_free) ||
                           (is_free(expr) && !may_fail(expr) && !reads_any(expr, ambiguous));
        (moves ? below : above).push_back(std::move(condition));
    }
    for (std::size_t arm = 0; arm < op->children.size(); ++arm) {
        std::vector<ProjectItem> items;
        items.reserve(append.columns.size());
        for (const OutputColumn& column : append.columns)
            items.push_back({column, make_column(append.inputs[arm][items.size()], column.type)});
        Conditions own;
        for (const PushedCondition& condition : below) {
            own.push_back({condition.expr->clone(), condition.level});
            substitute(own.back().expr, items);
        }
        push(op->children[arm], std::move(own), level);
    }
    place_filter(op, std::move(above));
}

void push(LogicalPtr& op, Conditions conditions, int level) {
    switch (op->kind) {
        case LogicalKind::kFilter: {
            // What a barrier hides is hidden from the query around it.
            auto& filter = static_cast<LogicalFilter&>(*op);
            level += filter.is_barrier;
            for (ExprPtr& condition : filter.conditions)
                conditions.push_back({std::move(condition), level});
            LogicalPtr child = std::move(op->children.front());
            op = std::move(child);
            return push(op, std::move(conditions), level);
        }
        case LogicalKind::kJoin:
            return push_into_join(op, std::move(conditions), level);
        case LogicalKind::kProject:
            return push_past(op, static_cast<const LogicalProject&>(*op).items, {},
                             std::move(conditions), level + 1);
        case LogicalKind::kAggregate:
            return push_past_aggregate(op, std::move(conditions), level + 1);
        case LogicalKind::kLockRows:
            return push_free(op, std::move(conditions), level);
        case LogicalKind::kSort:
            return push(op->children.front(), std::move(conditions), level);
        case LogicalKind::kWindow:
            return push_into_groups(op, static_cast<LogicalWindow&>(*op).window.partition,
                                    std::move(conditions), level);
        case LogicalKind::kDistinct:
            if (const auto& distinct = static_cast<LogicalDistinct&>(*op); distinct.first_of_sorted)
                return push_into_groups(op, distinct.keys, std::move(conditions), level);
            return push_free(op, std::move(conditions), level);
        case LogicalKind::kSetOperation:
            return push_into_arms(op, std::move(conditions), level);
        case LogicalKind::kCte:
            push(op->children[0], {}, level);
            return push(op->children[1], std::move(conditions), level);
        default:
            break;
    }
    for (LogicalPtr& child : op->children) push(child, {}, level);
    place_filter(op, std::move(conditions));
}

}  // namespace

void push_filters(LogicalPtr& root, RuleContext&) {
    push(root, {}, 0);
}

}  // namespace aerolith

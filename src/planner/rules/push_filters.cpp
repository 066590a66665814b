#include "planner/logical/comparisons.h"
#include "planner/logical/filtered_scan.h"
#include "planner/logical/graph_search.h"
#include "planner/logical/make.h"
#include "planner/logical/parameters.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/rule.h"

/// Pushes conditions down to the operators that produce their columns. A condition is not pushed below LIMIT, which
/// selects its rows before the filter:
///   SELECT * FROM (SELECT * FROM t ORDER BY a LIMIT 1) s WHERE a > 5
/// It is not pushed below a window or DISTINCT ON unless it reads only their keys, nor from above into the nullable
/// side of an outer join, nor if it or a column that it reads is volatile:
///   SELECT * FROM (SELECT random() r, count(*) FROM t GROUP BY 1) s WHERE r > 0.5
/// A condition that may fail must not see rows that a subquery filters out (condition_order.h).
namespace aerolith {
namespace {

using Conditions = std::vector<PushedCondition>;

/// How deep into the statement the conditions have been pushed.
struct Depth {
    int level = 0;  ///< see PushedCondition
    bool has_barrier_view = false, hides_rows = false;
    int barrier_level =
        0;  ///< the level of the innermost barrier filter so far; 0 if there is none

    Depth inner() const { return {level + 1, has_barrier_view, hides_rows, barrier_level}; }
    /// Returns whether the condition comes from outside a barrier, and must not run before it on `columns`.
    bool follows_barrier(const PushedCondition& condition,
                         const std::set<ColumnId>& columns) const {
        return condition.level < barrier_level && !is_plain_comparison(*condition.expr, columns);
    }
    /// Returns whether the condition must not see the rows that a subquery filters out.
    bool is_unsafe(const Expr& condition) const {
        return has_barrier_view ? may_raise(condition) : may_fail(condition);
    }
};

/// Returns whether copies of a condition cost little. All copies of a subquery share one result,
/// unless it is compared with ANY or ALL.
bool is_worth_copying(const Expr& condition, std::size_t copies) {
    constexpr std::size_t kMaxCopiedOperators = 20'000;
    bool is_shared = true;
    std::size_t operators = 0;
    walk(condition, [&](const Expr& node) {
        const auto* call = std::get_if<SubqueryCall>(&node.payload);
        if (!call) return;
        is_shared = is_shared && !call->comparison;
        for_each_operator(*call->plan, [&](const LogicalOp&) { ++operators; });
    });
    return is_shared && operators * copies <= kMaxCopiedOperators && is_movable(condition);
}

void place_filter(LogicalPtr& op, Conditions conditions) {
    if (!conditions.empty()) op = filter_above(std::move(op), in_order(std::move(conditions)));
}

/// Returns the conditions that satisfy `moves`, and leaves the others in `above`. A condition also stays if it could
/// raise an error before an inner condition that stays.
Conditions take_movable(Conditions& above, const auto& moves) {
    Conditions below;
    for (PushedCondition& condition : std::exchange(above, {}))
        (moves(condition) ? below : above).push_back(std::move(condition));
    int innermost = 0;
    for (const PushedCondition& condition : above) innermost = std::max(innermost, condition.level);
    const auto waiting =
        std::ranges::stable_partition(below, [&](const PushedCondition& condition) {
            return condition.level >= innermost || !may_raise(*condition.expr);
        });
    std::ranges::move(waiting, std::back_inserter(above));
    below.erase(waiting.begin(), waiting.end());
    return below;
}

/// Places the conditions above a table or the union of its partitions, in the form of filtered_scan.h.
void place_table_filters(LogicalPtr& op, Conditions conditions, Depth depth) {
    if (depth.barrier_level == 0) return place_filter(op, std::move(conditions));
    const std::set<ColumnId> columns = output_column_set(*op);
    Conditions below = take_movable(conditions, [&](const PushedCondition& condition) {
        return !depth.follows_barrier(condition, columns);
    });
    if (!below.empty()) {
        place_filter(op, std::move(below));
        op->as<LogicalFilter>().is_barrier = true;
    }
    place_filter(op, std::move(conditions));
}

void push(LogicalPtr& op, Conditions conditions, Depth depth);

void push_into_join(LogicalPtr& op, Conditions conditions, Depth depth) {
    auto& join = op->as<LogicalJoin>();
    std::set<ColumnId> left = output_column_set(join.child(0)),
                       right = output_column_set(join.child(1));
    Conditions to_left, to_right, stay, above;
    bool keeps_left = join.join != JoinKind::kRight &&
                      join.join != JoinKind::kFull;  // left rows are not NULL-extended
    bool keeps_right = join.join == JoinKind::kInner || join.join == JoinKind::kRight;
    for (PushedCondition& condition : conditions) {
        bool l = reads_any_of(*condition.expr, left), r = reads_any_of(*condition.expr, right);
        const bool movable = !is_volatile(*condition.expr);
        // Either side may run first, and a condition without columns can skip both.
        if (join.join == JoinKind::kInner && !condition.expr->is_constant() &&
            reads_no_columns(*condition.expr) && is_worth_copying(*condition.expr, 2))
            to_right.push_back({condition.expr->clone(), condition.level});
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
        bool l = reads_any_of(*condition, left), r = reads_any_of(*condition, right);
        bool movable = !is_volatile(*condition);
        bool left_side = movable && l && !r &&
                         (join.join == JoinKind::kInner || join.join == JoinKind::kRight ||
                          join.join == JoinKind::kSemi);
        bool right_side =
            movable && !l && r && join.join != JoinKind::kRight && join.join != JoinKind::kFull;
        (left_side    ? to_left
         : right_side ? to_right
                      : stay)
            .push_back({std::move(condition), depth.level});
    }
    join.conditions = in_order(std::move(stay));
    push(join.children[0], std::move(to_left), depth);
    push(join.children[1], std::move(to_right), depth);
    place_filter(op, std::move(above));
}

/// Returns whether the query reads one relation, so that all its conditions end up in the same filter.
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

/// Pushes conditions below the items of a projection or the keys of a grouping. `depth` is that of the query below.
void push_past(LogicalPtr& op, const std::vector<ProjectItem>& items,
               const std::set<ColumnId>& computed, Conditions conditions, Depth depth) {
    if (conditions.empty()) return push(op->children.front(), {}, depth);
    std::set<ColumnId> fixed = computed;
    for (const ProjectItem& item : items) {
        if (is_volatile(*item.expr) || contains_kind(*item.expr, ExprKind::kSubquery))
            fixed.insert(item.column.id);
    }
    const bool in_one_place = reads_one_relation(op->child());
    Conditions below = take_movable(conditions, [&](const PushedCondition& condition) {
        const Expr& expr = *condition.expr;
        return is_movable(expr) && !reads_any_of(expr, fixed) &&
               (in_one_place || !depth.is_unsafe(expr));
    });
    for (PushedCondition& condition : below) substitute_items(condition.expr, items);
    push(op->children.front(), std::move(below), depth);
    place_filter(op, std::move(conditions));
}

void push_past_aggregate(LogicalPtr& op, Conditions conditions, Depth depth) {
    const auto& aggregate = op->as<LogicalAggregate>();
    if (aggregate.groups.empty()) {
        push(op->children.front(), {}, depth);
        return place_filter(op, std::move(conditions));
    }
    std::set<ColumnId> computed;
    for (const AggregateItem& item : aggregate.aggregates) computed.insert(item.column.id);
    push_past(op, aggregate.groups, computed, std::move(conditions), depth);
}

/// Pushes conditions below DISTINCT or a row lock. A lock also rechecks them if the row has changed.
void push_free(LogicalPtr& op, Conditions conditions, Depth depth) {
    Conditions below = take_movable(
        conditions, [](const PushedCondition& condition) { return is_movable(*condition.expr); });
    if (op->kind == LogicalKind::kLockRows) {
        auto& recheck = op->as<LogicalLockRows>().recheck;
        // The conditions of a view must also hide a newer row version from those of the enclosing query.
        Conditions copies;
        for (const PushedCondition& condition : below)
            copies.push_back({condition.expr->clone(), condition.level});
        std::ranges::move(in_order(std::move(copies)), std::back_inserter(recheck));
    }
    push(op->children.front(), std::move(below), depth);
    place_filter(op, std::move(conditions));
}

/// Pushes conditions below an operator that treats each group of `keys` separately. Conditions on those keys keep or
/// drop whole groups.
void push_into_groups(LogicalPtr& op, const std::vector<ExprPtr>& keys, Conditions conditions,
                      Depth depth) {
    std::set<ColumnId> others = output_column_set(*op);
    for (const ExprPtr& key : keys)
        if (key->kind == ExprKind::kColumn && equality_implies_identity(key->type))
            others.erase(key->column());
    Conditions below = take_movable(conditions, [&](const PushedCondition& condition) {
        const Expr& expr = *condition.expr;
        return is_movable(expr) && !depth.is_unsafe(expr) && !reads_any_of(expr, others);
    });
    push(op->children.front(), std::move(below), depth);
    place_filter(op, std::move(conditions));
}

/// Each arm of a set operation gets the conditions over its own columns.
void push_into_arms(LogicalPtr& op, Conditions conditions, Depth depth) {
    const auto& append = op->as<LogicalSetOperation>();
    const auto is_copied = [&](const PushedCondition& condition) {
        return is_worth_copying(*condition.expr, op->children.size());
    };
    const bool all_are_copied = std::ranges::all_of(conditions, is_copied);
    std::set<ColumnId> ambiguous;
    for (const OutputColumn& column : append.columns)
        if (!append.is_append() && !equality_implies_identity(column.type))
            ambiguous.insert(column.id);
    const Conditions below = take_movable(conditions, [&](const PushedCondition& condition) {
        const Expr& expr = *condition.expr;
        return (append.is_append() && all_are_copied) ||
               (is_copied(condition) && !depth.is_unsafe(expr) && !reads_any_of(expr, ambiguous) &&
                !depth.follows_barrier(condition, output_column_set(*op)));
    });
    for (std::size_t arm = 0; arm < op->children.size(); ++arm) {
        std::vector<ProjectItem> items;
        items.reserve(append.columns.size());
        for (const OutputColumn& column : append.columns)
            items.push_back({column, make_column(append.inputs[arm][items.size()], column.type)});
        Conditions own;
        for (const PushedCondition& condition : below) {
            own.push_back({condition.expr->clone(), condition.level});
            substitute_items(own.back().expr, items);
        }
        push(op->children[arm], std::move(own), depth);
    }
    place_table_filters(op, std::move(conditions), depth);
}

/// Conditions on the rows at which paths start select those rows before the search.
void push_into_search(LogicalPtr& op, Conditions conditions, Depth depth) {
    std::set<ColumnId> found;
    for (const OutputColumn& column : op->as<LogicalGraphSearch>().columns) found.insert(column.id);
    Conditions below = take_movable(conditions, [&](const PushedCondition& condition) {
        const Expr& expr = *condition.expr;
        return is_movable(expr) && !depth.is_unsafe(expr) && !reads_any_of(expr, found);
    });
    for (LogicalPtr& child : op->children) push(child, std::exchange(below, {}), depth);
    place_filter(op, std::move(conditions));
}

void push(LogicalPtr& op, Conditions conditions, Depth depth) {
    switch (op->kind) {
        case LogicalKind::kFilter: {
            // Treat a barrier as a subquery: the enclosing query must not see the rows that it removes.
            auto& filter = op->as<LogicalFilter>();
            depth.level += filter.is_barrier;
            if (filter.is_barrier && depth.hides_rows && !filter.conditions.empty())
                depth.barrier_level = depth.level;
            for (ExprPtr& condition : filter.conditions)
                conditions.push_back({std::move(condition), depth.level});
            op = LogicalPtr(std::move(op->children.front()));
            return push(op, std::move(conditions), depth);
        }
        case LogicalKind::kScan:
            return place_table_filters(op, std::move(conditions), depth);
        case LogicalKind::kJoin:
            return push_into_join(op, std::move(conditions), depth);
        case LogicalKind::kProject:
            return push_past(op, op->as<LogicalProject>().items, {}, std::move(conditions),
                             depth.inner());
        case LogicalKind::kAggregate:
            return push_past_aggregate(op, std::move(conditions), depth.inner());
        case LogicalKind::kLockRows:
            return push_free(op, std::move(conditions), depth);
        case LogicalKind::kSort:
            return push(op->children.front(), std::move(conditions), depth);
        case LogicalKind::kWindow:
            return push_into_groups(op, op->as<LogicalWindow>().window.partition,
                                    std::move(conditions), depth);
        case LogicalKind::kDistinct:
            if (const auto& distinct = op->as<LogicalDistinct>(); distinct.first_of_sorted)
                return push_into_groups(op, distinct.keys, std::move(conditions), depth);
            return push_free(op, std::move(conditions), depth);
        case LogicalKind::kSetOperation:
            return push_into_arms(op, std::move(conditions), depth);
        case LogicalKind::kGraphSearch:
            return push_into_search(op, std::move(conditions), depth);
        case LogicalKind::kCte:
            push(op->children[0], {}, depth);
            return push(op->children[1], std::move(conditions), depth);
        default:
            break;
    }
    for (LogicalPtr& child : op->children) push(child, {}, depth);
    place_filter(op, std::move(conditions));
}

}  // namespace

void push_filters(LogicalPtr& root, RuleContext& context) {
    push(root, {}, {0, context.has_barrier_view, context.hides_rows});
}

}  // namespace aerolith

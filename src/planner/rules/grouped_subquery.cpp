#include "planner/rules/grouped_subquery.h"

#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/rules/condition_order.h"
#include "planner/rules/correlation.h"
#include "planner/rules/total_plan.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Adds the inner side of an equality as a grouping key that reuses its column's ID. Returns false if that is not
/// possible.
bool group_by(Expr& condition, const std::set<ColumnId>& outer, LogicalAggregate& aggregate) {
    if (!is_equality_call(condition) || condition.call().function->routine) return false;
    const Expr& first = strip_relabels(*condition.children[0]);
    const bool is_second = first.kind != ExprKind::kColumn || outer.contains(first.column());
    ExprPtr& inner = condition.children[is_second];
    const Expr &column = strip_relabels(*inner), &other = *condition.children[!is_second];
    if (column.kind != ExprKind::kColumn) return false;
    const ColumnId id = column.column();
    const Type type = inner->type;
    std::set<ColumnId> read = columns_read_by(other);
    if (std::ranges::count(output_columns(aggregate.child()), id) == 0 ||
        std::ranges::count(output_columns(aggregate), id) > 0 ||
        !std::ranges::includes(outer, read) || may_fail(other) || contains_user_order(type.oid) ||
        !(type.oid == other.type.oid ? type_info(type.oid).hash != nullptr
                                     : compare_as_integers(type.oid, other.type.oid)))
        return false;
    aggregate.groups.push_back({{id, "", type}, std::exchange(inner, make_column(id, type))});
    return true;
}

/// count() must be 0, not NULL, when the join finds no group.
void count_no_rows(ExprPtr& value, const LogicalAggregate& aggregate) {
    rewrite(value, [&](ExprPtr& node) {
        const auto counts = [&](const AggregateItem& item) {
            return item.column.id == node->column() && is_count(item);
        };
        if (node->kind != ExprKind::kColumn || std::ranges::none_of(aggregate.aggregates, counts))
            return;
        node = make_expr(ExprKind::kCoalesce, {type_oid::kInt8},
                         expr_list(std::move(node), make_constant(Value::int8(0))));
    });
}

/// Returns the subquery as an aggregation without grouping keys yet. For EXISTS, `value` stays null.
std::optional<GroupedSubquery> as_aggregation(const SubqueryCall& call) {
    if (call.kind == SubqueryKind::kExists)
        return GroupedSubquery{make_above<LogicalAggregate>(call.plan->clone())};
    if (call.kind != SubqueryKind::kScalar || call.plan->kind != LogicalKind::kProject ||
        call.plan->child().kind != LogicalKind::kAggregate)
        return std::nullopt;
    const auto& items = call.plan->as<LogicalProject>().items;
    if (items.size() != 1 || contains_kind(*items[0].expr, ExprKind::kSubquery))
        return std::nullopt;
    return GroupedSubquery{call.plan->child().clone(), {}, items[0].expr->clone()};
}

}  // namespace

std::optional<GroupedSubquery> GroupedSubquery::of(const SubqueryCall& call,
                                                   const LogicalOp& left) {
    std::optional<GroupedSubquery> grouped = as_aggregation(call);
    if (!grouped || !is_repeatable(*call.plan)) return std::nullopt;
    auto& aggregate = grouped->groups->as<LogicalAggregate>();
    if (!aggregate.groups.empty() || !aggregate.grouping_sets.empty() ||
        !pull_correlated(aggregate.children[0], grouped->conditions) ||
        grouped->conditions.empty() || !free_columns(aggregate).empty() ||
        !is_total_plan(aggregate, left))
        return std::nullopt;
    const std::set<ColumnId> outer = output_column_set(left);
    for (ExprPtr& condition : grouped->conditions)
        if (!group_by(*condition, outer, aggregate)) return std::nullopt;
    if (grouped->value) {
        count_no_rows(grouped->value, aggregate);
        return grouped;
    }
    const OutputColumn& key = aggregate.groups[0].column;
    // IS NOT NULL would test the fields
    if (key.type.oid == type_oid::kRecord) return std::nullopt;
    grouped->value = make_predicate(ExprKind::kIsNotNull, make_column(key));
    return grouped;
}

}  // namespace aerolith

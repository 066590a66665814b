#include "planner/bind/collation/collated_groups.h"

#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

constexpr Type kRowCount{type_oid::kInt8};

/// Adds a column to a UNION ALL of two inputs, which is NULL in the rows of the left input.
OutputColumn add_side_column(LogicalSetOperation& both, BindContext& context) {
    for (std::size_t side = 0; side < 2; ++side) {
        auto project = make_above<LogicalProject>(std::move(both.children[side]));
        for (std::size_t i = 0; i < both.columns.size(); ++i) {
            const Type type = both.columns[i].type;
            project->items.push_back(
                {context.new_output("", type), make_column(both.inputs[side][i], type)});
        }
        project->items.push_back({context.new_output("", kRowCount),
                                  make_constant(side ? Value::int8(1) : Value::null(kRowCount))});
        both.inputs[side] = output_columns(*project);
        both.children[side] = std::move(project);
    }
    return both.columns.emplace_back(context.new_output("", kRowCount));
}

OutputColumn add_window_call(LogicalWindow& window, WindowCall call, std::vector<ExprPtr> arguments,
                             BindContext& context) {
    ExprPtr expr = make_expr(ExprKind::kWindow, kRowCount, std::move(arguments));
    expr->payload = std::move(call);
    window.calls.push_back({context.new_output("", kRowCount), std::move(expr)});
    return window.calls.back().column;
}

/// Computes INTERSECT or EXCEPT from the UNION ALL of its inputs. Among equal rows, a window numbers those of the left
/// input, and counts those of the right input.
LogicalPtr filter_by_counts(LogicalPtr plan, std::vector<ExprPtr> keys, bool is_intersect, bool all,
                            BindContext& context) {
    constexpr Oid kCountValues = 2147;
    const Registry& registry = Registry::instance();
    const OutputColumn side = add_side_column(plan->as<LogicalSetOperation>(), context);
    auto window = make_above<LogicalWindow>(std::move(plan));
    window->window.partition = std::move(keys);
    window->window.order.push_back({make_column(side), false, true});
    window->window.end.kind = WindowFrameBound::Kind::kUnboundedFollowing;
    const OutputColumn number =
        add_window_call(*window, {.function = registry.windows("row_number").front()}, {}, context);
    const OutputColumn matches =
        add_window_call(*window, {.aggregate = registry.aggregate(kCountValues)},
                        expr_list(make_column(side)), context);
    auto filter = make_above<LogicalFilter>(std::move(window));
    filter->conditions = expr_list(
        make_predicate(ExprKind::kIsNull, make_column(side)),
        make_comparison(is_intersect ? "<=" : ">", make_column(number), make_column(matches)));
    if (!all)
        filter->conditions.push_back(
            make_comparison("=", make_column(number), make_constant(Value::int8(1))));
    return filter;
}

}  // namespace

Status collate_groups(LogicalPtr& plan, std::span<const DerivedCollation> groups,
                      const CollationKeys& keys, BindContext& context) {
    auto& aggregate = plan->as<LogicalAggregate>();
    std::vector<ProjectItem> outputs;
    for (std::size_t i = 0; i < groups.size(); ++i) {
        ProjectItem& group = aggregate.groups[i];
        ExprPtr key = group.expr->clone();
        if (!TRY(keys.replace_key(key, groups[i], KeyUse::kEquality))) continue;
        if (is_volatile(*group.expr))
            return not_supported("GROUP BY a volatile expression with a nondeterministic collation",
                                 group.expr->location);
        if (outputs.empty()) outputs = pass_through(typed_output_columns(aggregate));
        const Type type = group.expr->type;
        ExprPtr member = make_expr(ExprKind::kAggregate, type, expr_list(group.expr->clone()));
        member->payload = AggregateCall{Registry::instance().aggregates("any_value").front()};
        aggregate.aggregates.push_back({context.new_output("", type), std::move(member)});
        outputs[i].expr = make_column(aggregate.aggregates.back().column);
        group.expr = std::move(key);
        group.column = context.new_output("", group.expr->type);
    }
    if (!outputs.empty()) plan = project_above(std::move(plan), std::move(outputs));
    return {};
}

Status collate_set_operation(LogicalPtr& plan, std::span<const DerivedCollation> columns,
                             const CollationKeys& keys, BindContext& context) {
    using Op = LogicalSetOperation::Op;
    auto& set = plan->as<LogicalSetOperation>();
    std::vector<ExprPtr> compared;
    bool has_keys = false;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        compared.push_back(make_column(set.columns[i]));
        has_keys |= TRY(keys.replace_key(compared.back(), columns[i], KeyUse::kEquality));
    }
    if (!has_keys) return {};
    const Op op = std::exchange(set.op, Op::kUnion);
    const bool all = std::exchange(set.all, true);
    if (op == Op::kUnion) {
        auto distinct = make_above<LogicalDistinct>(std::move(plan));
        distinct->keys = std::move(compared);
        distinct->first_of_sorted = true;
        plan = std::move(distinct);
        return {};
    }
    std::vector<ProjectItem> outputs = pass_through(set.columns);
    plan =
        filter_by_counts(std::move(plan), std::move(compared), op == Op::kIntersect, all, context);
    plan = project_above(std::move(plan), std::move(outputs));
    return {};
}

}  // namespace aerolith

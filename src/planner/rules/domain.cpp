#include "planner/rules/domain.h"

#include "functions/registry.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/nodes/sort.h"
#include "planner/rules/total_plan.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

constexpr Type kKeyType{type_oid::kInt8};

/// Returns whether equal values of the column's type are always identical.
bool equal_values_are_identical(const OutputColumn& column) {
    const Oid type = column.type.oid;
    return compare_as_integers(type, type) || type == type_oid::kBool || type == type_oid::kUuid ||
           type == type_oid::kText || (type == type_oid::kVarchar && !contains_user_order(type));
}

/// `function` must be a window function or aggregate without arguments.
std::unique_ptr<LogicalWindow> window_above(LogicalPtr input, std::string_view function,
                                            const OutputColumn& column) {
    const Registry& registry = Registry::instance();
    WindowCall call;
    if (function == "count") {
        call.aggregate = *std::ranges::find_if(
            registry.aggregates(function),
            [](const auto* count) { return count->signature.arguments.empty(); });
        call.star = true;
    } else {
        call.function = registry.windows(function).front();
    }
    auto window = make_above<LogicalWindow>(std::move(input));
    window->calls.push_back(
        {column, make_expr(ExprKind::kWindow, kKeyType, {}, -1, std::move(call))});
    return window;
}

std::vector<ExprPtr> same_key(const OutputColumn& left, const OutputColumn& right) {
    return expr_list(make_comparison("=", make_column(left), make_column(right)));
}

/// Returns nullopt unless the count is a constant from 0 to INT32_MAX, so that adding two cannot overflow.
std::optional<std::int64_t> row_count(const ExprPtr& count) {
    if (!count) return 0;
    if (!count->is_non_null_constant()) return std::nullopt;
    const auto number = count->value().as<std::int64_t>();
    return number >= 0 && number <= INT32_MAX ? std::optional(number) : std::nullopt;
}

/// Adds the filter `column <comparison> number`.
void keep_numbered(LogicalPtr& plan, const OutputColumn& column, std::string_view comparison,
                   std::int64_t number) {
    ExprPtr test =
        make_comparison(comparison, make_column(column), make_constant(Value::int8(number)));
    plan = filter_above(std::move(plan), expr_list(std::move(test)));
}

LogicalPtr take_child(LogicalOp& op, std::size_t i = 0) {
    return std::move(op.children[i]);
}

}  // namespace

Domain::Domain(const LogicalOp& outer, std::vector<OutputColumn> values, std::set<ColumnId> unread,
               RuleContext& context)
    : context_(context),
      values_(std::move(values)),
      unread_(std::move(unread)),
      cte_(context.next_id++),
      key_(context.new_column(kKeyType, "key")),
      shares_keys_(std::ranges::all_of(values_, equal_values_are_identical)) {
    context.outer.register_cte(*define(outer.clone()));
}

/// The columns of the WITH query are the key, the values, and the other outer columns that are read.
std::unique_ptr<LogicalCte> Domain::define(LogicalPtr outer) const {
    auto cte = std::make_unique<LogicalCte>();
    cte->cte = cte_;
    cte->name = "domain";
    cte->materialized = true;
    cte->columns = {key_.id};
    for (const OutputColumn& value : values_) cte->columns.push_back(value.id);
    for (const ColumnId id : output_columns(*outer))
        if (!unread_.contains(id) && std::ranges::count(cte->columns, id) == 0)
            cte->columns.push_back(id);
    auto window = window_above(std::move(outer), shares_keys_ ? "dense_rank" : "row_number", key_);
    if (shares_keys_)
        for (const OutputColumn& value : values_)
            window->window.order.push_back({make_column(value)});
    cte->children.push_back(std::move(window));
    return cte;
}

LogicalPtr Domain::join(LogicalPtr outer, JoinKind kind, Keyed rows,
                        std::vector<ExprPtr> conditions) const {
    std::unique_ptr<LogicalCte> cte = define(std::move(outer));
    const std::vector<OutputColumn> columns = typed_output_columns(cte->child());
    auto all = std::make_unique<LogicalCteScan>();
    all->cte = cte_;
    all->alias = cte->name;
    for (const ColumnId id : cte->columns)
        all->columns.push_back(*std::ranges::find(columns, id, &OutputColumn::id));
    conditions.insert(conditions.begin(), std::move(same_key(key_, rows.key).front()));
    cte->children.push_back(
        make_join(kind, std::move(all), std::move(rows.plan), std::move(conditions)));
    return cte;
}

double Domain::cost(double outer_rows) const {
    constexpr double kKeptAndJoinedRowCost = 0.4;
    return outer_rows * kKeptAndJoinedRowCost +
           (shares_keys_ ? PhysicalSort::cost_of(outer_rows) : 0);
}

Domain::Keyed Domain::scan() {
    auto rows = std::make_unique<LogicalCteScan>();
    rows->cte = cte_;
    rows->alias = "domain";
    Keyed keyed{nullptr, rows->columns.emplace_back(context_.new_column(kKeyType, key_.name))};
    for (const OutputColumn& value : values_)
        keyed.values[value.id] =
            rows->columns.emplace_back(context_.new_column(value.type, "domain." + value.name));
    auto once = std::make_unique<LogicalAggregate>();
    for (const OutputColumn& column : rows->columns) once->groups.push_back(pass_through(column));
    keyed.plan = std::move(rows);
    if (!shares_keys_) return keyed;
    once->children.push_back(std::move(keyed.plan));
    keyed.plan = std::move(once);
    return keyed;
}

bool Domain::depends(const LogicalOp& plan) const {
    const std::set<ColumnId> free = free_columns(plan);
    return std::ranges::any_of(values_,
                               [&](const OutputColumn& value) { return free.contains(value.id); });
}

bool Domain::can_enter(const LogicalOp& plan, const LogicalOp& outer) const {
    if (!depends(plan)) return is_total_plan(plan, outer);
    if (!has_total_expressions(plan)) return false;
    const auto enters_children = [&](const LogicalOp& op) {
        return std::ranges::all_of(
            op.children, [&](const LogicalPtr& child) { return can_enter(*child, outer); });
    };
    switch (plan.kind) {
        case LogicalKind::kFilter:
        case LogicalKind::kProject:
        case LogicalKind::kSetOperation:
            return enters_children(plan);
        case LogicalKind::kAggregate:
            return plan.as<LogicalAggregate>().grouping_sets.empty() && enters_children(plan);
        case LogicalKind::kJoin: {
            const auto& join = plan.as<LogicalJoin>();
            return !join.lateral && join.join != JoinKind::kRight && join.join != JoinKind::kFull &&
                   enters_children(plan);
        }
        case LogicalKind::kWindow: {
            const WindowSpecification& window = plan.as<LogicalWindow>().window;
            return !window.order.empty() && !window.start.offset && !window.end.offset &&
                   enters_children(plan);
        }
        case LogicalKind::kDistinct:
            if (!plan.as<LogicalDistinct>().first_of_sorted) return enters_children(plan);
            return plan.child().kind == LogicalKind::kSort && has_total_expressions(plan.child()) &&
                   enters_children(plan.child());
        case LogicalKind::kLimit:
            return can_enter_limit(plan.as<LogicalLimit>(), outer);
        default:
            return false;
    }
}

bool Domain::can_enter_limit(const LogicalLimit& limit, const LogicalOp& outer) const {
    if (!row_count(limit.limit) || !row_count(limit.offset) || (limit.with_ties && limit.offset))
        return false;
    const LogicalOp* below = &limit.child();
    for (; below->kind == LogicalKind::kProject; below = &below->child())
        if (!has_total_expressions(*below)) return false;
    return below->kind == LogicalKind::kSort && has_total_expressions(*below) &&
           can_enter(below->child(), outer);
}

Domain::Keyed Domain::push_into(LogicalPtr plan) {
    if (!depends(*plan)) {
        Keyed rows = scan();
        rows.plan = make_join(JoinKind::kInner, std::move(rows.plan), std::move(plan), {});
        return rows;
    }
    switch (plan->kind) {
        case LogicalKind::kJoin:
            return push_into_join(std::move(plan));
        case LogicalKind::kAggregate:
            return push_into_aggregate(std::move(plan));
        case LogicalKind::kLimit:
            return push_into_limit(plan->as<LogicalLimit>(), take_child(*plan));
        case LogicalKind::kDistinct:
            return push_into_distinct(std::move(plan));
        case LogicalKind::kSetOperation:
            return push_into_arms(std::move(plan));
        default:
            Keyed rows = push_into(take_child(*plan));
            return put_above(std::move(plan), std::move(rows));
    }
}

void Domain::read_values(Keyed& rows, ExprPtr& expr) {
    rewrite(expr, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn ||
            std::ranges::count(values_, node->column(), &OutputColumn::id) == 0)
            return;
        if (rows.values.empty()) {
            Keyed all = scan();
            rows.plan = make_join(JoinKind::kInner, std::move(rows.plan), std::move(all.plan),
                                  same_key(rows.key, all.key));
            rows.values = std::move(all.values);
        }
        node = make_column(rows.values.at(node->column()).id, node->type);
    });
}

void Domain::read_values(Keyed& rows, LogicalOp& op) {
    for_each_expr(op, [&](ExprPtr& expr) { read_values(rows, expr); });
}

Domain::Keyed Domain::put_above(LogicalPtr op, Keyed rows) {
    read_values(rows, *op);
    if (op->kind == LogicalKind::kProject) {
        auto& items = op->as<LogicalProject>().items;
        items.push_back(pass_through(rows.key));
        for (const auto& [outer, value] : rows.values) items.push_back(pass_through(value));
    } else if (op->kind == LogicalKind::kAggregate) {
        op->as<LogicalAggregate>().groups.push_back(pass_through(rows.key));
        rows.values.clear();
    } else if (op->kind == LogicalKind::kWindow) {
        op->as<LogicalWindow>().window.partition.push_back(make_column(rows.key));
    } else if (op->kind == LogicalKind::kDistinct) {
        op->as<LogicalDistinct>().keys.push_back(make_column(rows.key));
    }
    op->children[0] = std::move(rows.plan);
    rows.plan = std::move(op);
    return rows;
}

Domain::Keyed Domain::push_into_join(LogicalPtr op) {
    auto& join = op->as<LogicalJoin>();
    const bool right_depends = depends(join.child(1));
    const bool right_alone =
        right_depends && join.join == JoinKind::kInner && !depends(join.child(0));
    Keyed rows = push_into(take_child(join, right_alone));
    read_values(rows, join);
    if (right_depends && !right_alone) {
        Keyed right = push_into(take_child(join, 1));
        join.conditions.push_back(std::move(same_key(rows.key, right.key).front()));
        join.children[1] = std::move(right.plan);
    }
    join.children[right_alone] = std::move(rows.plan);
    rows.plan = std::move(op);
    return rows;
}

/// An aggregate without GROUP BY must return a row for every key, even for keys without input rows.
Domain::Keyed Domain::push_into_aggregate(LogicalPtr op) {
    auto& aggregate = op->as<LogicalAggregate>();
    Keyed input = push_into(take_child(aggregate));
    if (!aggregate.groups.empty()) return put_above(std::move(op), std::move(input));
    auto project = std::make_unique<LogicalProject>();
    for (AggregateItem& item : aggregate.aggregates) {
        const OutputColumn column =
            std::exchange(item.column, context_.new_column(item.call->type));
        ExprPtr value = make_column(item.column);
        if (is_count(item))
            value = make_expr(ExprKind::kCoalesce, kKeyType,
                              expr_list(std::move(value), make_constant(Value::int8(0))));
        project->items.push_back({column, std::move(value)});
    }
    Keyed groups = put_above(std::move(op), std::move(input)), all = scan();
    all.plan = make_join(JoinKind::kLeft, std::move(all.plan), std::move(groups.plan),
                         same_key(all.key, groups.key));
    project->children.emplace_back();
    return put_above(std::move(project), std::move(all));
}

OutputColumn Domain::add_window(Keyed& rows, std::string_view function, std::vector<SortKey> order,
                                std::vector<ExprPtr> partition) {
    const OutputColumn column = context_.new_column(kKeyType);
    auto window = window_above(nullptr, function, column);
    window->window.order = std::move(order);
    window->window.partition = std::move(partition);
    rows = put_above(std::move(window), std::move(rows));
    return column;
}

Domain::Keyed Domain::numbered_in_order(LogicalPtr sort, std::string_view function,
                                        std::vector<ExprPtr> partition, OutputColumn& number) {
    Keyed rows = push_into(take_child(*sort));
    number =
        add_window(rows, function, std::move(sort->as<LogicalSort>().keys), std::move(partition));
    return rows;
}

Domain::Keyed Domain::push_into_limit(const LogicalLimit& limit, LogicalPtr input) {
    if (input->kind == LogicalKind::kProject) {
        Keyed rows = push_into_limit(limit, take_child(*input));
        return put_above(std::move(input), std::move(rows));
    }
    OutputColumn number;
    Keyed rows =
        numbered_in_order(std::move(input), limit.with_ties ? "rank" : "row_number", {}, number);
    const std::int64_t skipped = *row_count(limit.offset);
    if (limit.offset) keep_numbered(rows.plan, number, ">", skipped);
    const std::int64_t last = skipped + *row_count(limit.limit);
    if (limit.limit) keep_numbered(rows.plan, number, last == 1 ? "=" : "<=", last);
    return rows;
}

Domain::Keyed Domain::push_into_distinct(LogicalPtr op) {
    auto& distinct = op->as<LogicalDistinct>();
    if (!distinct.first_of_sorted) {
        Keyed rows = push_into(take_child(distinct));
        return put_above(std::move(op), std::move(rows));
    }
    OutputColumn number;
    Keyed rows =
        numbered_in_order(take_child(distinct), "row_number", std::move(distinct.keys), number);
    keep_numbered(rows.plan, number, "=", 1);
    return rows;
}

Domain::Keyed Domain::push_into_arms(LogicalPtr op) {
    auto& set = op->as<LogicalSetOperation>();
    for (std::size_t i = 0; i < set.children.size(); ++i) {
        Keyed arm = push_into(take_child(set, i));
        set.inputs[i].push_back(arm.key.id);
        set.children[i] = std::move(arm.plan);
    }
    const OutputColumn key = set.columns.emplace_back(context_.new_column(kKeyType));
    return {std::move(op), key};
}

}  // namespace aerolith

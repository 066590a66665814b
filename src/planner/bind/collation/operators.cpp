// The part of Collations that visits the operators of a plan.
#include "functions/registry.h"
#include "planner/bind/collation/collated_calls.h"
#include "planner/bind/collation/keys.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/graph_search.h"
#include "planner/logical/make.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

// collate_groups() and collate_set_operation() rewrite the operators that return one row for a group of equal rows.
// Under a nondeterministic collation they must compare keys but return strings. The operator that replaces `plan` has
// the same output columns.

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

/// Rewrites a LogicalAggregate. `groups` has the collation of each grouping expression.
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

/// Rewrites a LogicalSetOperation other than UNION ALL. `columns` has the collation of each output column.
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

}  // namespace

Result<bool> Collations::use_key(ExprPtr& key, KeyUse use) {
    const Derived derived = TRY(derive(key));
    return keys_.replace_key(key, derived, use);
}

Status Collations::order_by(std::vector<SortKey>& keys, KeyUse use) {
    for (SortKey& key : keys) {
        if (key.ignores_collation)
            TRY(derive(key.expr));
        else
            TRY(use_key(key.expr, use));
    }
    return {};
}

Status Collations::name_column(ColumnId column, ExprPtr& value) {
    const bool is_new = !value->is_collated;
    const Derived& derived = columns_.insert_or_assign(column, TRY(derive(value))).first->second;
    if (is_new && is_min_or_max(*value) &&
        TRY(keys_.replace(value->children, derived, KeyUse::kExtreme)))
        keyed_.insert(column);
    return {};
}

Status Collations::rewrite_call(SetFunctionItem& item) {
    Derived all = TRY(combined(TRY(derive_each(item.arguments)), -1));
    if (item.function) TRY(collate_call(item, all, keys_));
    if (item.scalar) all = TRY(derive(item.scalar));
    if (all.fields.size() == item.columns.size() && item.function &&
        item.function->signature.name == "unnest" && !has_record_values(item.columns[0].type.oid)) {
        for (std::size_t i = 0; i < item.columns.size(); ++i)
            columns_[item.columns[i].id] = all.fields[i];
    } else if (item.columns.size() == 1 && all.strength > Derived::Strength::kDefault) {
        const Oid type = item.columns[0].type.oid;
        if (has_collatable_values(type) && !has_record_values(type))
            columns_[item.columns[0].id] = all;
    }
    return {};
}

Status Collations::rewrite_values(LogicalValues& values) {
    if (values.past) {
        LogicalPtr query = values.past->bound->clone();
        return rewrite_plan(query);
    }
    for (std::size_t i = 0; i < values.columns.size(); ++i) {
        Derived all;
        for (std::vector<ExprPtr>& row : values.rows)
            TRY(all.combine(TRY(derive(row[i])).implicit(), keys_.catalog()));
        columns_[values.columns[i].id] = std::move(all);
    }
    return {};
}

Status Collations::rewrite_aggregate(LogicalPtr& plan) {
    auto& op = plan->as<LogicalAggregate>();
    std::vector<Derived> groups;
    for (ProjectItem& item : op.groups) {
        TRY(name_column(item.column.id, item.expr));
        groups.push_back(columns_.at(item.column.id));
    }
    for (AggregateItem& item : op.aggregates) TRY(name_column(item.column.id, item.call));
    return collate_groups(plan, groups, keys_, context_);
}

Status Collations::rewrite_window(LogicalWindow& op) {
    for (ExprPtr& key : op.window.partition) TRY(use_key(key, KeyUse::kEquality));
    TRY(order_by(op.window.order, KeyUse::kOrder));
    for (WindowFrameBound* bound : {&op.window.start, &op.window.end})
        for (ExprPtr* expr : {&bound->offset, &bound->key, &bound->limit})
            if (*expr) TRY(derive(*expr));
    for (AggregateItem& item : op.calls) TRY(name_column(item.column.id, item.call));
    return {};
}

Result<Collations::Derived> Collations::unite(const std::vector<std::vector<ColumnId>>& inputs,
                                              std::size_t position, Oid type) const {
    Derived all;
    for (const std::vector<ColumnId>& input : inputs) {
        // COLLATE in a branch is explicit for the set operation.
        const auto found = columns_.find(input[position]);
        TRY(all.combine(found == columns_.end() ? Derived::of_type(type) : found->second,
                        keys_.catalog()));
    }
    return all.implicit();
}

Status Collations::rewrite_set_operation(LogicalPtr& plan) {
    auto& op = plan->as<LogicalSetOperation>();
    std::vector<Derived> all;
    for (const OutputColumn& column : op.columns) {
        Derived derived = TRY(unite(op.inputs, all.size(), column.type.oid));
        if (derived.conflict && op.is_append()) derived.conflict = derived.collation;
        all.push_back(columns_[column.id] = std::move(derived));
    }
    return op.is_append() ? Status() : collate_set_operation(plan, all, keys_, context_);
}

Status Collations::rewrite_recursive(LogicalRecursive& op) {
    const bool needs_keys = !op.all && op.compared.empty();
    for (std::size_t i = 0, width = op.columns.size(); i < width; ++i) {
        const Oid type = op.columns[i].type.oid;
        const Derived first = of_column(op.inputs[0][i], type),
                      all = TRY(unite(op.inputs, i, type));
        if (all.strength == Derived::Strength::kImplicit && all.collation != first.collation &&
            first.strength != Derived::Strength::kSystem)
            return error(SqlState::kCollationMismatch,
                         "recursive query \"{}\" column {} has collation \"{}\" in non-recursive "
                         "term but collation \"{}\" overall",
                         op.name, i + 1, collation_sql_name(first.collation, keys_.catalog()),
                         collation_sql_name(all.collation, keys_.catalog()))
                .hint("Use the COLLATE clause to set the collation of the non-recursive term.");
        columns_[op.columns[i].id] = first;
        if (!needs_keys) continue;
        // The key follows the visible columns, which are the only ones that the scans of the WITH query read.
        const bool has_key = !TRY(keys_.rule(first, KeyUse::kEquality)).empty();
        op.compared.push_back(has_key ? op.columns.size() : i);
        if (!has_key) continue;
        op.columns.push_back(context_.new_output("", {type}));
        for (std::size_t term = 0; term < 2; ++term) {
            ProjectItem key{context_.new_output("", {type}),
                            make_column(op.inputs[term][i], {type})};
            TRY(keys_.replace_key(key.expr, first, KeyUse::kEquality));
            op.inputs[term].push_back(key.column.id);
            op.children[term] = with_column(std::move(op.children[term]), std::move(key));
        }
    }
    return {};
}

Status Collations::rewrite_change(LogicalModify& change) {
    learn(*change.table, change.row);
    learn(*change.table, change.returning.existing);
    if (change.kind == LogicalKind::kInsert)
        learn(*change.table, change.as<LogicalInsert>().conflict.excluded);
    // RETURNING columns need collations too, because a WITH query exposes them.
    std::vector<ProjectItem> returned = std::exchange(change.returning.items, {});
    Status status = rewrite_expressions(change);
    for (ProjectItem& item : returned)
        if (status.ok()) status = name_column(item.column.id, item.expr);
    change.returning.items = std::move(returned);
    return status;
}

Status Collations::rewrite_expressions(LogicalOp& op) {
    Status status;
    for_each_expr(op, [&](ExprPtr& expr) {
        if (status.ok()) status = apply(expr);
    });
    return status;
}

Status Collations::rewrite_plan(LogicalPtr& plan) {
    TRY(check_stack_depth());
    LogicalOp& op = *plan;
    if (op.kind == LogicalKind::kCte) ctes_[op.as<LogicalCte>().cte] = op.as<LogicalCte>().columns;
    if (op.kind == LogicalKind::kRecursive)
        ctes_[op.as<LogicalRecursive>().cte] = op.as<LogicalRecursive>().inputs[0];
    for (LogicalPtr& child : op.children) TRY(rewrite_plan(child));
    return rewrite_operator(plan);
}

// Not inlined into the recursion, whose depth is that of a chain of thousands of UNIONs.
[[gnu::noinline]] Status Collations::rewrite_operator(LogicalPtr& plan) {
    LogicalOp& op = *plan;
    switch (op.kind) {
        case LogicalKind::kScan:
            learn(*op.as<LogicalScan>().table, op.as<LogicalScan>().columns);
            return {};
        case LogicalKind::kVirtualScan:
            for (const ScanColumn& column : op.as<LogicalVirtualScan>().columns)
                if (Derived::of_type(column.type.oid).strength == Derived::Strength::kDefault)
                    columns_[column.id] = {Derived::Strength::kSystem, find_collation("C.utf8")};
            return {};
        case LogicalKind::kValues:
            return rewrite_values(op.as<LogicalValues>());
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            for (SetFunctionItem& item : op.as<LogicalSetFunction>().items) TRY(rewrite_call(item));
            return {};
        case LogicalKind::kProject:
            for (ProjectItem& item : op.as<LogicalProject>().items)
                TRY(name_column(item.column.id, item.expr));
            // A column that keeps its ID no longer holds a key.
            for (const ProjectItem& item : op.as<LogicalProject>().items)
                keyed_.erase(item.column.id);
            return {};
        case LogicalKind::kAggregate:
            return rewrite_aggregate(plan);
        case LogicalKind::kWindow:
            return rewrite_window(op.as<LogicalWindow>());
        case LogicalKind::kSort:
            return order_by(op.as<LogicalSort>().keys, KeyUse::kOrder);
        case LogicalKind::kLimit:
            TRY(order_by(op.as<LogicalLimit>().ties, KeyUse::kEquality));
            return rewrite_expressions(op);
        case LogicalKind::kDistinct:
            // With keys that are not its output columns, DISTINCT works like DISTINCT ON.
            for (ExprPtr& key : op.as<LogicalDistinct>().keys)
                op.as<LogicalDistinct>().first_of_sorted |= TRY(use_key(key, KeyUse::kEquality));
            return {};
        case LogicalKind::kSetOperation:
            return rewrite_set_operation(plan);
        case LogicalKind::kCteScan: {
            const auto& scan = op.as<LogicalCteScan>();
            const std::vector<ColumnId>& source = ctes_[scan.cte];
            for (std::size_t i = 0; i < std::min(source.size(), scan.columns.size()); ++i)
                columns_[scan.columns[i].id] = of_column(source[i], scan.columns[i].type.oid);
            return {};
        }
        case LogicalKind::kRecursive:
            return rewrite_recursive(op.as<LogicalRecursive>());
        case LogicalKind::kGraphSearch: {
            // All keys that it compares come from the rows of the vertices, so their bytes identify them.
            const auto& search = op.as<LogicalGraphSearch>();
            for (std::size_t i = 1; i <= search.rules.value_count; ++i) {
                const OutputColumn& list = search.columns[search.columns.size() - i];
                const std::vector<ColumnId>& step = search.inputs[GraphSearchRules::kAllSteps];
                columns_[list.id] = of_column(step[step.size() - i], list.type.oid);
            }
            return {};
        }
        case LogicalKind::kInsert:
        case LogicalKind::kUpdate:
        case LogicalKind::kDelete:
        case LogicalKind::kMerge:
            return rewrite_change(op.as<LogicalModify>());
        // No default: the compiler then reports a new operator, which may compare values itself.
        case LogicalKind::kEmpty:
        case LogicalKind::kFilter:
        case LogicalKind::kJoin:
        case LogicalKind::kCte:
        case LogicalKind::kLockRows:
        case LogicalKind::kCommands:
            return rewrite_expressions(op);
    }
    UNREACHABLE();
}

}  // namespace aerolith

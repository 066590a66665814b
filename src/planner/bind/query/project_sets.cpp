#include "planner/bind/query/project_sets.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/select_level.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Collects the set-returning calls that have no such call in their arguments.
void collect_innermost(ExprPtr& expr, std::vector<ExprPtr*>& out) {
    const std::size_t before = out.size();
    auto enter = [&](ExprPtr& inner) { collect_innermost(inner, out); };
    for (ExprPtr& child : expr->children) {
        if (child) enter(child);
    }
    if (auto* window = std::get_if<WindowCall>(&expr->payload); window && window->window)
        WindowSpecification::each(*window->window, enter);
    if (auto* subquery = std::get_if<SubqueryCall>(&expr->payload);
        subquery && subquery->comparison)
        enter(subquery->comparison);
    if (expr->kind == ExprKind::kSetFunction && out.size() == before) out.push_back(&expr);
}

/// Returns the expression that replaces a call: its output column, or a row of its output columns.
ExprPtr set_function_value(BindContext& context, SetFunctionItem& function, const Expr& call) {
    const auto& columns = function.function->spec->columns;
    if (columns.size() <= 1) {
        function.columns.push_back(
            context.new_output(function.function->signature.name, call.type));
        return make_column(function.columns.front().id, call.type, call.location);
    }
    std::vector<ExprPtr> fields;
    RowCall row;
    for (const auto& [name, declared] : columns) {
        const Type type =
            set_column_type(declared, function.function->signature, function.arguments);
        function.columns.push_back(context.new_output(name, type));
        fields.push_back(make_column(function.columns.back().id, type, call.location));
        row.names.emplace_back(name);
    }
    return make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields), call.location,
                     std::move(row));
}

}  // namespace

void plan_set_calls(BindContext& context, std::span<ExprPtr* const> exprs,
                    std::span<ExprPtr* const> readers, LogicalPtr& plan) {
    for (;;) {
        std::vector<ExprPtr*> calls, others;
        for (ExprPtr* expr : exprs) collect_innermost(*expr, calls);
        if (calls.empty()) return;
        for (ExprPtr* expr : readers) collect_innermost(*expr, others);
        auto functions = std::make_unique<LogicalSetFunction>(LogicalKind::kProjectSet);
        std::vector<std::pair<ExprPtr, ExprPtr>> values;  // each call and its replacement
        auto known = [&](const Expr& call) {
            return std::ranges::find_if(
                values, [&](const auto& value) { return same_expr(*value.first, call); });
        };
        for (ExprPtr* call : calls) {
            if (auto value = known(**call); value != values.end()) {
                *call = value->second->clone();
                continue;
            }
            SetFunctionItem function{(*call)->get<const SetFunction*>(),
                                     clone_all((*call)->children)};
            ExprPtr value = set_function_value(context, function, **call);
            values.emplace_back(std::exchange(*call, value->clone()), value->clone());
            functions->items.push_back(std::move(function));
        }
        for (ExprPtr* call : others) {
            if (auto value = known(**call); value != values.end()) *call = value->second->clone();
        }
        put_on_top(std::move(functions), plan);
    }
}

LogicalPtr plan_set_row(BindContext& context, LogicalValues& values) {
    LogicalPtr plan = std::make_unique<LogicalEmpty>();
    std::vector<ProjectItem> items;
    for (ExprPtr& expr : values.rows.front())
        items.push_back({values.columns[items.size()], std::move(expr)});
    project_sets(context, std::move(items), plan);
    return plan;
}

std::vector<ProjectItem> postpone_set_calls(BindContext& context, SelectLevel& level) {
    std::set<ColumnId> keys;
    for (const SortKey& key : level.order) collect_columns(*key.expr, keys);
    for (const ExprPtr& key : level.distinct_on) collect_columns(*key, keys);
    auto has_set = [](const Expr& expr) { return contains_kind(expr, ExprKind::kSetFunction); };
    bool any = false, must_stay = false;
    for (const ProjectItem& item : level.targets) {
        if (!has_set(*item.expr)) continue;
        any = true;
        must_stay |= keys.contains(item.column.id);
        walk(*item.expr, [&](const Expr& part) {
            must_stay |= part.kind == ExprKind::kSubquery && has_set(part);
        });
    }
    if (level.order.empty() || level.distinct_on.empty() || !any || must_stay) return {};
    std::vector<ProjectItem> later = std::exchange(level.targets, {});
    auto leave_rest = [&](auto& self, ExprPtr& expr) -> void {
        if (has_set(*expr)) {
            for (ExprPtr& child : expr->children)
                if (child) self(self, child);
        } else if (!expr->is_constant() && !contains_kind(*expr, ExprKind::kElement) &&
                   !contains_kind(*expr, ExprKind::kLetValue)) {
            const OutputColumn column = context.new_output("", expr->type);
            level.targets.push_back(
                {column, std::exchange(expr, make_column(column.id, column.type))});
        }
    };
    for (ProjectItem& item : later) {
        if (has_set(*item.expr))
            leave_rest(leave_rest, item.expr);
        else
            level.targets.push_back(
                {item.column, std::exchange(item.expr, make_column(item.column))});
    }
    return later;
}

void project_sets(BindContext& context, std::vector<ProjectItem> targets, LogicalPtr& plan) {
    plan_set_functions(context, targets, plan);
    plan = project_above(std::move(plan), std::move(targets));
}

void plan_set_functions(BindContext& context, std::vector<ProjectItem>& targets, LogicalPtr& plan) {
    std::vector<ExprPtr*> exprs;
    exprs.reserve(targets.size());
    for (ProjectItem& item : targets) exprs.push_back(&item.expr);
    plan_set_calls(context, exprs, {}, plan);
}

}  // namespace aerolith

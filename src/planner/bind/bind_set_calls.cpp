#include "planner/bind/select_level.h"
#include "planner/bind/set_rows.h"

/// Set-returning functions in a select list, in keys and in windows: where they may stand, and the
/// operators that run them, side by side, below what reads their values.
namespace aerolith {
namespace {

constexpr std::string_view kMoveHint =
    "You might be able to move the set-returning function into a LATERAL FROM item.";

/// Calls without a call among their arguments.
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

}  // namespace

/// Those bound since `before` stand where none may.
Status Binder::refuse_set_calls(const SetCalls& before, std::string_view construct) const {
    if (set_calls_.count == before.count) return {};
    return error(SqlState::kFeatureNotSupported, "set-returning functions are not allowed in {}",
                 construct)
        .hint(std::string(kMoveHint))
        .at(set_calls_.last);
}

/// Where a boolean is wanted.
Status Binder::refuse_set_of_truths(const SetCalls& before, std::string_view construct) const {
    if (set_calls_.count == before.count) return {};
    return error(SqlState::kDatatypeMismatch, "argument of {} must not return a set", construct)
        .at(set_calls_.last);
}

Error set_in_row_comparison(int location) {
    return error(SqlState::kDatatypeMismatch, "row comparison operator must not return a set")
        .at(location);
}

Status Binder::refuse_set_calls_in(std::span<const ExprPtr> arguments, std::string_view callee) {
    int location = -2;
    for (const ExprPtr& argument : arguments) {
        walk(*argument, [&](const Expr& node) {
            if (node.kind == ExprKind::kSetFunction && location == -2) location = node.location;
        });
    }
    if (location == -2) return {};
    return error(SqlState::kFeatureNotSupported,
                 "{} function calls cannot contain set-returning function calls", callee)
        .hint(std::string(kMoveHint))
        .at(location);
}

/// What a call stands for in an expression: its column, or its columns as a row.
ExprPtr Binder::set_function_value(SetFunctionItem& function, const Expr& call) {
    const auto& columns = function.function->spec->columns;
    if (columns.size() <= 1) {
        function.columns.push_back(new_output(function.function->signature.name, call.type));
        return make_column(function.columns.front().id, call.type, call.location);
    }
    std::vector<ExprPtr> fields;
    RowCall row;
    for (const auto& [name, declared] : columns) {
        const Type type =
            set_column_type(declared, function.function->signature, function.arguments);
        function.columns.push_back(new_output(name, type));
        fields.push_back(make_column(function.columns.back().id, type, call.location));
        row.names.emplace_back(name);
    }
    ExprPtr value =
        make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields), call.location);
    value->payload = std::move(row);
    return value;
}

/// Runs the calls in `exprs` over the rows of `plan`, those that others take as arguments first.
/// Equal calls are one, in `readers` too.
void Binder::plan_set_calls(std::span<ExprPtr* const> exprs, std::span<ExprPtr* const> readers,
                            LogicalPtr& plan) {
    for (;;) {
        std::vector<ExprPtr*> calls, others;
        for (ExprPtr* expr : exprs) collect_innermost(*expr, calls);
        if (calls.empty()) return;
        for (ExprPtr* expr : readers) collect_innermost(*expr, others);
        auto functions = std::make_unique<LogicalSetFunction>(LogicalKind::kProjectSet);
        std::vector<std::pair<ExprPtr, ExprPtr>> values;  // a call, what it stands for
        auto known = [&](const Expr& call) {
            return std::ranges::find_if(
                values, [&](const auto& value) { return same_expr(*value.first, call); });
        };
        for (ExprPtr* call : calls) {
            if (auto value = known(**call); value != values.end()) {
                *call = value->second->clone();
                continue;
            }
            SetFunctionItem function;
            function.function = (*call)->get<const SetFunction*>();
            for (const ExprPtr& argument : (*call)->children)
                function.arguments.push_back(argument->clone());
            ExprPtr value = set_function_value(function, **call);
            values.emplace_back(std::exchange(*call, value->clone()), value->clone());
            functions->items.push_back(std::move(function));
        }
        for (ExprPtr* call : others) {
            if (auto value = known(**call); value != values.end()) *call = value->second->clone();
        }
        functions->children.push_back(std::move(plan));
        plan = std::move(functions);
    }
}

/// The rows that a row of VALUES stands for.
LogicalPtr Binder::plan_set_row(LogicalValues& values) {
    LogicalPtr plan = std::make_unique<LogicalEmpty>();
    std::vector<ProjectItem> items;
    for (ExprPtr& expr : values.rows.front())
        items.push_back({values.columns[items.size()], std::move(expr)});
    project_sets(std::move(items), plan);
    return plan;
}

/// Rows are multiplied after DISTINCT ON has chosen among them, unless it or ORDER BY reads a set.
/// Returns the targets that are to follow it, if any; the level keeps what they read.
std::vector<ProjectItem> Binder::postpone_set_calls(Level& level) {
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
        } else if (!expr->is_constant() && !contains_kind(*expr, ExprKind::kElement)) {
            const OutputColumn column = new_output("", expr->type);
            level.targets.push_back(
                {column, std::exchange(expr, make_column(column.id, column.type))});
        }
    };
    for (ProjectItem& item : later) {
        if (has_set(*item.expr))
            leave_rest(leave_rest, item.expr);
        else
            level.targets.push_back(
                {item.column,
                 std::exchange(item.expr, make_column(item.column.id, item.column.type))});
    }
    return later;
}

void Binder::project_sets(std::vector<ProjectItem> targets, LogicalPtr& plan) {
    std::vector<ExprPtr*> exprs;
    for (ProjectItem& item : targets) exprs.push_back(&item.expr);
    plan_set_calls(exprs, {}, plan);
    auto project = std::make_unique<LogicalProject>();
    project->items = std::move(targets);
    project->children.push_back(std::move(plan));
    plan = std::move(project);
}

void Binder::plan_set_functions(Level& level) {
    std::vector<ExprPtr*> exprs;
    for (ProjectItem& item : level.targets) exprs.push_back(&item.expr);
    plan_set_calls(exprs, {}, level.plan);
}

}  // namespace aerolith

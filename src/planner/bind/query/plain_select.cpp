#include "planner/bind/query/plain_select.h"

#include "planner/bind/call/windows.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/column_names.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/from/from.h"
#include "planner/bind/query/current_of.h"
#include "planner/bind/query/groups.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/order_limit.h"
#include "planner/bind/query/past_query.h"
#include "planner/bind/query/project_sets.h"
#include "planner/bind/query/select_level.h"
#include "planner/bind/query/sort_items.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Appends the missing DISTINCT ON keys to `order`, so that rows with equal keys are adjacent.
void add_missing_keys(const std::vector<ExprPtr>& keys, std::vector<SortKey>& order) {
    for (const ExprPtr& key : keys) {
        bool found = false;
        for (const SortKey& given : order) found = found || same_expr(*key, sorted_value(given));
        if (!found) order.push_back({key->clone(), false, false});
    }
}

/// Marks the subqueries that are grouping keys, whether GROUP BY named them by text, alias or position.
void note_grouped_subqueries(const std::vector<ProjectItem>& groups, const Scope& scope) {
    for (const ProjectItem& group : groups) {
        walk(*group.expr, [&](const Expr& node) {
            const auto* call = std::get_if<SubqueryCall>(&node.payload);
            if (!call || call->columns.empty()) return;
            for (Scope::Subquery& known : scope.subqueries)
                known.is_grouped |=
                    !known.columns.empty() && known.columns[0].id == call->columns[0];
        });
    }
}

/// Binds the clauses in the order in which PostgreSQL reports their errors.
Status bind_clauses(BindContext& context, const ast::SelectStatement& select, SelectLevel& level,
                    bool resolve_unknown) {
    level.plan = TRY(bind_from(context, select.from, level.scope));
    if (select.as_of) TRY(bind_as_of(context, select));
    level.scope.windows = select.windows;
    level.scope.keeps_subqueries =
        !select.group_by.empty() || select.distinct || !select.distinct_on.empty();
    level.targets = TRY(bind_target_list(context, select.targets, level.scope, ExprPlace::kSelect,
                                         resolve_unknown));
    level.visible_targets = level.targets.size();
    if (select.where) {
        ExprPtr condition =
            TRY(bind_boolean(context, *select.where, level.scope, ExprPlace::kWhere, "WHERE"));
        if (QueryRecord* record = context.recorder.current()) record->where = condition->clone();
        level.plan = filter_by(std::move(level.plan), std::move(condition));
    }
    TRY(bind_groups(context, select, level));
    note_grouped_subqueries(level.groups, level.scope);
    if (select.having) {
        level.having =
            TRY(bind_boolean(context, *select.having, level.scope, ExprPlace::kHaving, "HAVING"));
        level.has_group_by = true;
    }
    level.order = TRY(bind_order_by(context, select.order_by, level));
    for (const ast::Expr* key : select.distinct_on) {
        level.distinct_on.push_back(
            TRY(bind_order_item(context, *key, level, ExprPlace::kOrderBy, "SELECT DISTINCT ON")));
    }
    TRY(check_named_windows(context, select, level.scope));
    if (select.distinct && select.distinct_on.empty() &&
        level.targets.size() > level.visible_targets) {
        return error(SqlState::kInvalidColumnReference,
                     "for SELECT DISTINCT, ORDER BY expressions must appear in select list")
            .at(level.targets.back().expr->location);
    }
    return check_locking(select, level);
}

Status reject_recursive_aggregates(const SelectLevel& level) {
    if (level.first_aggregate == -1 ||
        std::ranges::none_of(level.scope.tables, &ScopeTable::recursive_reference))
        return {};
    return error(SqlState::kInvalidRecursion,
                 "aggregate functions are not allowed in a recursive query's recursive term")
        .at(level.first_aggregate);
}

std::vector<OutputColumn> visible_columns(BindContext& context, const SelectLevel& level) {
    std::vector<OutputColumn> columns;
    for (const ProjectItem& item : std::span(level.targets).first(level.visible_targets)) {
        columns.push_back(item.column);
        if (item.expr->kind == ExprKind::kColumn)
            context.uses.copy_source(item.expr->column(), item.column.id);
    }
    return columns;
}

/// Rows must be locked in output order, and only if they are returned. So sorting, locking and LIMIT run before the
/// select list is computed.
Status plan_locked_rows(BindContext& context, const ast::SelectStatement& select,
                        SelectLevel& level) {
    for (SortKey& key : level.order) substitute_items(key.expr, level.targets);
    std::vector<SortKey> ties = keys_of_ties(select, level.order);
    plan_sort(std::exchange(level.order, {}), level.plan);
    TRY(check_nullable_locks(select, level));
    TRY(bind_locking(context, level.scope, level.plan));
    TRY(apply_limit(context, select, level.plan, std::move(ties), level.scope));
    level.targets.resize(level.visible_targets);
    return {};
}

/// Computes the select list, including hidden targets.
Status plan_targets(BindContext& context, const ast::SelectStatement& select, SelectLevel& level) {
    plan_set_functions(context, level.targets, level.plan);
    if (select.distinct && select.distinct_on.empty()) {
        for (const ProjectItem& item : std::span(level.targets).first(level.visible_targets))
            TRY(check_comparable_type(item.expr->type.oid, item.expr->location));
    }
    for (const ExprPtr& key : level.distinct_on)
        TRY(check_comparable_type(key->type.oid, key->location));
    level.plan = project_above(std::move(level.plan), std::move(level.targets));
    return {};
}

/// Plans DISTINCT ON with its ORDER BY, whose leading keys must be the DISTINCT ON keys in any order.
Status plan_distinct_on(SelectLevel& level) {
    for (std::size_t i = 0; i < std::min(level.order.size(), level.distinct_on.size()); ++i) {
        const auto is_same = [&](const ExprPtr& key) {
            return same_expr(*key, sorted_value(level.order[i]));
        };
        if (std::ranges::any_of(level.distinct_on, is_same)) continue;
        return error(SqlState::kInvalidColumnReference,
                     "SELECT DISTINCT ON expressions must match initial ORDER BY expressions")
            .at(level.distinct_on[0]->location);
    }
    // PostgreSQL always sorts here, and applications rely on that order without ORDER BY.
    add_missing_keys(level.distinct_on, level.order);
    for (ExprPtr& key : level.distinct_on) key = equality_key(std::move(key), level.order);
    plan_sort(std::move(level.order), level.plan);
    auto distinct = std::make_unique<LogicalDistinct>();
    distinct->keys = std::move(level.distinct_on);
    distinct->first_of_sorted = true;
    put_on_top(std::move(distinct), level.plan);
    return {};
}

void plan_distinct(const std::vector<OutputColumn>& columns, const std::vector<SortKey>& order,
                   LogicalPtr& plan) {
    auto distinct = std::make_unique<LogicalDistinct>();
    for (const OutputColumn& column : columns)
        distinct->keys.push_back(equality_key(make_column(column.id, column.type), order));
    put_on_top(std::move(distinct), plan);
}

}  // namespace

Result<std::vector<ProjectItem>> bind_target_list(BindContext& context,
                                                  ast::List<ast::Target> targets,
                                                  const Scope& scope, ExprPlace place,
                                                  bool resolve_unknown) {
    std::vector<ProjectItem> items;
    for (const ast::Target& target : targets) {
        if (const auto* ref = target.expr->try_as<ast::ColumnRef>(); ref && ref->star) {
            TRY(expand_star(context, *ref, scope, items));
            continue;
        }
        if (ExprPtr row = TRY(bind_row_star(context, *target.expr, scope, place))) {
            for (std::size_t i = 0; i < row->children.size(); ++i) {
                Type type = row->children[i]->type;
                items.push_back({context.new_output(row->get<RowCall>().names[i], type),
                                 std::move(row->children[i])});
            }
            continue;
        }
        ExprPtr expr = TRY(bind_expr(context, *target.expr, scope, place));
        if (resolve_unknown) expr = TRY(context.coercer.resolve_unknown(std::move(expr)));
        std::string name = target.alias.empty() ? column_name_of(*target.expr, expr.get())
                                                : std::string(target.alias);
        items.push_back({context.new_output(name, expr->type), std::move(expr)});
        context.row_types.remember_fields(items.back());
    }
    return items;
}

Result<SelectOutput> bind_plain_select(BindContext& context, const ast::SelectStatement& select,
                                       const Scope* outer, std::vector<ast::LockingClause> locks,
                                       bool resolve_unknown) {
    SelectLevel level(context.new_scope(outer));
    locks.insert(locks.end(), select.locking.begin(), select.locking.end());
    level.scope.locking = std::move(locks);
    TRY(bind_clauses(context, select, level, resolve_unknown));
    context.recorder.record_level(level);
    TRY(plan_aggregates(context, level));
    TRY(reject_recursive_aggregates(level));
    if (&select == context.top.cursor_query) add_ctid_targets(context, select, level);
    std::vector<OutputColumn> columns = visible_columns(context, level);

    const bool locking = !level.scope.locking.empty();
    if (locking) TRY(plan_locked_rows(context, select, level));
    plan_windows(context, level);
    const bool has_hidden = level.targets.size() > level.visible_targets;
    std::vector<ProjectItem> postponed = postpone_set_calls(context, level);
    TRY(plan_targets(context, select, level));
    if (locking) return SelectOutput{std::move(level.plan), std::move(columns)};

    std::vector<SortKey> ties = keys_of_ties(select, level.order);
    if (select.distinct && !select.distinct_on.empty()) {
        TRY(plan_distinct_on(level));
        if (!postponed.empty()) project_sets(context, std::move(postponed), level.plan);
    } else {
        if (select.distinct) plan_distinct(columns, level.order, level.plan);
        plan_sort(std::move(level.order), level.plan);
    }
    TRY(apply_limit(context, select, level.plan, std::move(ties), level.scope));
    if (has_hidden) level.plan = project_above(std::move(level.plan), pass_through(columns));
    return SelectOutput{std::move(level.plan), std::move(columns)};
}

}  // namespace aerolith

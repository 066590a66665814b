#include "planner/bind/query/groups.h"

#include "catalog/virtual_table.h"
#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/query/gap_fill.h"
#include "planner/bind/query/grouping_sets.h"
#include "planner/bind/query/order_limit.h"
#include "planner/bind/query/project_sets.h"
#include "planner/bind/query/select_level.h"
#include "planner/bind/query/sort_items.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Replaces GROUPING(...) with an output column of the aggregation, or with 0 if there are no grouping sets.
Status replace_grouping(BindContext& context, ExprPtr& expr, SelectLevel& level) {
    SelectLevel::Grouping grouping;
    for (const ExprPtr& argument : expr->children) {
        auto match = std::ranges::find_if(level.groups, [&](const ProjectItem& group) {
            return same_expr(*group.expr, *argument);
        });
        if (match == level.groups.end()) {
            return error(SqlState::kGroupingError,
                         "arguments to GROUPING must be grouping expressions of the associated "
                         "query level")
                .at(argument->location);
        }
        grouping.groups.push_back(static_cast<std::size_t>(match - level.groups.begin()));
    }
    if (level.grouping_sets.empty()) {
        expr = make_constant(Value::int4(0), expr->location);
        return {};
    }
    for (const SelectLevel::Grouping& other : level.groupings) {
        if (other.groups == grouping.groups) grouping.column = other.column;
    }
    if (grouping.column.id == 0) {
        grouping.column = context.new_output("", expr->type);
        level.groupings.push_back(grouping);
    }
    expr = make_column(grouping.column.id, grouping.column.type, expr->location);
    return {};
}

std::string qualified_name(const Scope& scope, ColumnId id) {
    for (const ScopeTable& table : scope.tables) {
        for (const ScopeColumn& column : table.columns) {
            if (column.id == id)
                return table.alias.empty() ? column.name : table.alias + "." + column.name;
        }
        if (table.owns(id)) return table.alias + ".*";
    }
    return "?column?";
}

const ScopeTable* table_of(const Scope& scope, ColumnId id) {
    auto owner =
        std::ranges::find_if(scope.tables, [&](const ScopeTable& table) { return table.owns(id); });
    return owner == scope.tables.end() ? nullptr : &*owner;
}

bool is_grouped(const std::vector<ProjectItem>& groups, ColumnId id) {
    return std::ranges::any_of(groups, [&](const auto& group) { return group.column.id == id; });
}

bool system_key_is_grouped(const ScopeTable& table, const std::function<bool(ColumnId)>& is_group) {
    const RelationPtr system = VirtualTables::keys().relation(table.source);
    const IndexDescriptor* key = system ? system->primary_key() : nullptr;
    return key && std::ranges::all_of(key->columns, [&](const IndexColumn& part) {
               return is_group(table.columns[static_cast<std::size_t>(part.number) - 1].id);
           });
}

/// Returns whether the grouping keys include the table's primary key, on which all its columns are functionally
/// dependent.
bool key_is_grouped(const ScopeTable& table, const std::function<bool(ColumnId)>& is_group) {
    if (!table.relation) return system_key_is_grouped(table, is_group);
    const IndexDescriptor* key = table.relation->primary_key();
    if (!key || table.relation->constraint_of(*key)->deferrable) return false;
    return std::ranges::all_of(key->columns, [&](const IndexColumn& part) {
        return std::ranges::any_of(table.stored_columns(), [&](const ScanColumn& column) {
            return column.number == part.number && is_group(column.id);
        });
    });
}

/// Returns whether `expr` has the same value for all rows and parameter values.
bool is_fixed(const Expr& expr) {
    using enum ExprKind;
    return volatility_of(expr) == Volatility::kImmutable &&
           !find_kind(expr, {kColumn, kParameter, kAggregate, kSetFunction, kGrouping});
}

Status replace_grouped(BindContext& context, ExprPtr& expr, SelectLevel& level);

/// The direct arguments of an ordered-set aggregate have one value per group.
Status check_direct_arguments(BindContext& context, const Expr& aggregate, SelectLevel& level) {
    const auto& call = aggregate.get<AggregateCall>();
    if (!call.function->spec->ordered_set) return {};
    for (std::size_t i = 0; i + call.order.size() < aggregate.children.size(); ++i) {
        ExprPtr argument = aggregate.children[i]->clone();
        std::set<ColumnId> columns = columns_read_by(*argument);
        if (Status grouped = replace_grouped(context, argument, level); !grouped.ok())
            return grouped.take_error().detail(
                "Direct arguments of an ordered-set aggregate must use only grouped columns.");
        // A subquery reads the input rows, where no key is set to NULL.
        if (level.has_grouping_sets && contains_kind(*argument, ExprKind::kSubquery) &&
            std::ranges::any_of(columns, [&](ColumnId id) { return table_of(level.scope, id); }))
            return not_supported(
                "a subquery over a grouping set column as a direct argument of an ordered-set "
                "aggregate",
                aggregate.location);
    }
    return {};
}

Status replace_grouped(BindContext& context, ExprPtr& expr, SelectLevel& level) {
    // A constant keeps its value even in a grouping set that omits an equal key.
    const bool stays = level.has_grouping_sets && is_fixed(*expr);
    for (const ProjectItem& group : level.groups) {
        if (stays || !same_expr(*group.expr, *expr)) continue;
        expr = make_column(group.column.id, group.column.type, expr->location);
        return {};
    }
    auto check_column = [&](ColumnId id, int location, bool in_subquery) -> Status {
        const ScopeTable* table = table_of(level.scope, id);
        if (!table || is_grouped(level.groups, id)) return {};
        auto is_in_all_sets = [&](ColumnId key) {
            const auto group =
                std::ranges::find(level.groups, key, [](auto& item) { return item.column.id; });
            return group != level.groups.end() &&
                   std::ranges::all_of(level.grouping_sets, [&](const auto& set) {
                       return std::ranges::count(
                                  set, static_cast<std::size_t>(group - level.groups.begin())) > 0;
                   });
        };
        if (key_is_grouped(*table, is_in_all_sets)) {
            if (table->relation)
                context.symbols.note_use({table->relation->primary_key()->constraint});
            for (const ScopeColumn& column : table->columns) {
                if (column.id != id) continue;
                for (auto& set : level.grouping_sets) set.push_back(level.groups.size());
                level.groups.push_back({{id, "", column.type}, make_column(id, column.type)});
            }
            return {};
        }
        std::string name = qualified_name(level.scope, id);
        if (in_subquery)
            return error(SqlState::kGroupingError,
                         "subquery uses ungrouped column \"{}\" from outer query", name)
                .at(location);
        return error(SqlState::kGroupingError,
                     "column \"{}\" must appear in the GROUP BY clause or be used in an aggregate "
                     "function",
                     name)
            .at(location);
    };
    if (expr->kind == ExprKind::kColumn) return check_column(expr->column(), expr->location, false);
    if (expr->kind == ExprKind::kGrouping) return replace_grouping(context, expr, level);
    if (expr->kind == ExprKind::kAggregate) {
        TRY(check_direct_arguments(context, *expr, level));
        for (const AggregateItem& item : level.aggregates) {
            if (!same_expr(*item.call, *expr) || is_volatile(*expr)) continue;
            expr = make_column(item.column.id, item.column.type, expr->location);
            return {};
        }
        OutputColumn column = context.new_output("", expr->type);
        int location = expr->location;
        if (level.first_aggregate == -1) level.first_aggregate = location;
        level.aggregates.push_back({column, std::move(expr)});
        expr = make_column(column.id, column.type, location);
        return {};
    }
    if (expr->kind == ExprKind::kSubquery) {
        auto& call = expr->get<SubqueryCall>();
        for (ColumnId id : free_columns(*call.plan)) TRY(check_column(id, expr->location, true));
        if (call.comparison) TRY(replace_grouped(context, call.comparison, level));
        return {};
    }
    for (ExprPtr& child : expr->children) {
        if (child) TRY(replace_grouped(context, child, level));
    }
    if (expr->kind == ExprKind::kWindow) {
        auto& call = expr->get<WindowCall>();
        if (call.filter) TRY(replace_grouped(context, call.filter, level));
        Status status;
        WindowSpecification::each(*call.window, [&](ExprPtr& inner) {
            if (status.ok()) status = replace_grouped(context, inner, level);
        });
        TRY(std::move(status));
    }
    return {};
}

/// Replaces select list items that are themselves grouping keys. Needed with grouping sets and for keys that contain a
/// subquery.
void replace_grouped_targets(SelectLevel& level) {
    for (std::size_t i = 0; i < level.group_targets.size(); ++i) {
        if (level.group_targets[i] == SIZE_MAX) continue;
        const OutputColumn& column = level.groups[i].column;
        ExprPtr& target = level.targets[level.group_targets[i]].expr;
        target = make_column(column.id, column.type, target->location);
    }
}

/// Gives new ids to the grouping keys that are masked columns: above the aggregation they hold masked values already.
Status rename_masked_groups(BindContext& context, SelectLevel& level) {
    for (ProjectItem& group : level.groups) {
        if (!context.masks.contains(group.column.id)) continue;
        const ColumnId stored = std::exchange(group.column.id, context.new_column());
        TRY(level.each_output([&](ExprPtr& expr) {
            LogicalFilter holder;
            holder.conditions.push_back(std::move(expr));
            rewrite_nodes(holder, ExprKind::kColumn, [&](ExprPtr& read) {
                if (read->column() == stored) read->payload.emplace<ColumnId>(group.column.id);
            });
            expr = std::move(holder.conditions[0]);
            return Status();
        }));
    }
    return {};
}

}  // namespace

Status bind_groups(BindContext& context, const ast::SelectStatement& select, SelectLevel& level) {
    level.has_group_by = !select.group_by.empty();
    using Kind = ast::GroupItem::Kind;
    for (const ast::GroupItem& item : select.group_by) {
        if (item.kind == Kind::kExpr || item.kind == Kind::kEmpty) continue;
        level.has_grouping_sets = true;
        return bind_grouping_sets(context, select, level);
    }
    for (const ast::GroupItem& item : select.group_by) TRY(expand_group_item(context, item, level));
    return {};
}

Result<std::size_t> bind_group_expr(BindContext& context, const ast::Expr& syntax,
                                    SelectLevel& level) {
    ExprPtr expr;
    std::size_t target = SIZE_MAX;
    if (const std::size_t ordinal = TRY(ordinal_of(syntax, level.visible_targets, "GROUP BY"))) {
        target = ordinal - 1;
        expr = level.targets[target].expr->clone();
    } else if (const auto* ref = syntax.try_as<ast::ColumnRef>();
               ref && ref->parts.size() == 1 && !ref->star) {
        // An input column takes precedence over an output column name.
        Scope::Found found = TRY(level.scope.find_column(ref->parts[0], syntax.location));
        if (found.expr && found.levels_up == 0) expr = std::move(found.expr);
        if (expr) context.note_columns(*expr);
        for (std::size_t i = 0; i < level.visible_targets && !expr; ++i) {
            if (level.targets[i].column.name != ref->parts[0]) continue;
            target = i;
            expr = level.targets[i].expr->clone();
        }
    }
    if (!expr)
        expr = TRY(context.coercer.resolve_unknown(
            TRY(bind_expr(context, syntax, level.scope, ExprPlace::kGroupBy))));
    std::set<ColumnId> columns = columns_read_by(*expr);
    const bool has_inner_aggregate = std::ranges::any_of(
        level.scope.inner_aggregates,
        [&](const AggregateItem& item) { return columns.contains(item.column.id); });
    if (has_inner_aggregate || find_kind(*expr, {ExprKind::kAggregate, ExprKind::kGrouping})) {
        return error(SqlState::kGroupingError, "aggregate functions are not allowed in GROUP BY")
            .at(syntax.location);
    }
    if (contains_kind(*expr, ExprKind::kWindow)) {
        return error(SqlState::kWindowingError, "window functions are not allowed in GROUP BY")
            .at(syntax.location);
    }
    TRY(check_comparable_type(expr->type.oid, syntax.location));
    for (std::size_t i = 0; i < level.visible_targets && target == SIZE_MAX; ++i) {
        if (same_expr(*level.targets[i].expr, *expr)) target = i;
    }
    // A key with a subquery keeps its target index, because same_expr() cannot tell that two EXISTS are copies.
    if (!level.has_grouping_sets && !contains_kind(*expr, ExprKind::kSubquery)) target = SIZE_MAX;
    bool is_first = true;
    for (std::size_t i = 0; i < level.groups.size(); ++i) {
        if (!same_expr(*level.groups[i].expr, *expr)) continue;
        if (level.group_targets[i] == target) return i;
        is_first = false;
    }
    level.group_targets.push_back(target);
    // A grouped column keeps its id, so references to it, including those in subqueries, need no rewriting.
    const bool is_own = expr->kind == ExprKind::kColumn && level.scope.owns(expr->column());
    OutputColumn column = is_own && is_first ? OutputColumn{expr->column(), "", expr->type}
                                             : context.new_output("", expr->type);
    level.groups.push_back({column, std::move(expr)});
    return level.groups.size() - 1;
}

Status plan_aggregates(BindContext& context, SelectLevel& level) {
    bool grouped = level.has_group_by || !level.scope.inner_aggregates.empty();
    for (AggregateItem& item : std::exchange(level.scope.inner_aggregates, {})) {
        if (item.call->kind != ExprKind::kGrouping) {
            level.aggregates.push_back(std::move(item));
            continue;
        }
        TRY(replace_grouping(context, item.call, level));
        if (item.call->is_constant()) {
            level.groups.push_back({item.column, std::move(item.call)});
            continue;
        }
        SelectLevel::Grouping grouping = *std::ranges::find(
            level.groupings, item.call->column(), [](auto& known) { return known.column.id; });
        grouping.column = item.column;
        level.groupings.push_back(std::move(grouping));
    }
    TRY(level.each_output([&](ExprPtr& expr) -> Status {
        grouped = grouped || find_kind(*expr, {ExprKind::kAggregate, ExprKind::kGrouping});
        return {};
    }));
    if (!grouped) return {};
    replace_grouped_targets(level);
    TRY(level.each_output([&](ExprPtr& expr) { return replace_grouped(context, expr, level); }));
    TRY(rename_masked_groups(context, level));
    std::vector<ExprPtr*> keys;
    keys.reserve(level.groups.size());
    for (ProjectItem& group : level.groups) keys.push_back(&group.expr);
    plan_set_calls(context, keys, {}, level.plan);
    const bool has_sets = !level.grouping_sets.empty();
    if (has_sets) {
        TRY(refuse_gap_fill(level));
        level.plan = plan_grouping_sets(context, level);
    } else {
        auto aggregate = make_above<LogicalAggregate>(std::move(level.plan));
        aggregate->groups = std::move(level.groups);
        aggregate->aggregates = std::move(level.aggregates);
        level.plan = std::move(aggregate);
    }
    if (level.having) level.plan = filter_by(std::move(level.plan), std::move(level.having));
    // A recorded tree keeps the calls as they were written, without their defaults.
    return has_sets || context.recorder.is_on() ? Status() : fill_gaps(context, level);
}

}  // namespace aerolith

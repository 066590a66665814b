#include "planner/bind/scope.h"
#include "common/stop_point.h"
#include "planner/logical/make.h"

namespace aerolith {

Error ambiguous_column(std::string_view name, int location) {
    return error(SqlState::kAmbiguousColumn, "column reference \"{}\" is ambiguous", name)
        .at(location);
}

Error not_reachable(std::string_view alias, int location, SqlState state) {
    Error invalid =
        error(state, "invalid reference to FROM-clause entry for table \"{}\"", alias).at(location);
    std::string reason = fmt::format(
        "There is an entry for table \"{}\", but it cannot be referenced from this part of the "
        "query.",
        alias);
    // PostgreSQL uses different fields for a forbidden lateral reference and for a table that is out of scope.
    return state == SqlState::kInvalidColumnReference
               ? std::move(invalid).hint(std::move(reason))
               : std::move(invalid).detail(std::move(reason));
}

namespace {

bool holds(const ScopeTable& table, const Expr& column) {
    return column.kind == ExprKind::kColumn &&
           std::ranges::count(table.columns, column.column(), &ScopeColumn::id) > 0;
}

}  // namespace

ExprPtr ScopeColumn::reference(int location) const {
    if (!value) return make_column(id, type, location);
    ExprPtr copy = value->clone();
    copy->location = location;
    return copy;
}

ExprPtr ScopeTable::if_present(ExprPtr value) const {
    if (!presence) return value;
    const Type type = value->type;
    return make_expr(
        ExprKind::kCase, type,
        expr_list(presence->clone(), std::move(value), make_constant(Value::null(type))));
}

void Scope::append(const Scope& other) {
    tables.insert(tables.end(), other.tables.begin(), other.tables.end());
    for (const Visible& column : other.visible) visible.push_back(column.clone());
}

ColumnId ScopeTable::existence_mark() const {
    const bool has_mark = place && place->get() != plan;
    return has_mark ? static_cast<const LogicalProject&>(**place).items.back().column.id : 0;
}

bool ScopeTable::owns(ColumnId id) const {
    auto has_id = [&](const auto& column) { return column.id == id; };
    return std::ranges::any_of(columns, has_id) || existence_mark() == id ||
           ((scan || family) && std::ranges::any_of(stored_columns(), has_id));
}

bool Scope::owns(ColumnId id) const {
    return std::ranges::any_of(tables, [&](const ScopeTable& table) { return table.owns(id); }) ||
           std::ranges::any_of(inner_aggregates,
                               [&](const AggregateItem& item) { return item.column.id == id; });
}

Result<Scope::Found> Scope::find_column(std::string_view name, int location) const {
    int levels_up = 0;
    for (const Scope* scope = this; scope; scope = scope->parent, ++levels_up) {
        stop_point();
        const Visible* match = nullptr;
        for (const Visible& column : scope->visible) {
            if (column.name != name) continue;
            if (match) return ambiguous_column(name, location);
            match = &column;
        }
        if (match) {
            for (const ScopeTable& table : scope->tables) {
                if (table.unreachable && holds(table, *match->expr))
                    return not_reachable(table.alias, location, SqlState::kInvalidColumnReference);
            }
            ExprPtr expr = match->expr->clone();
            expr->location = location;
            return Found{std::move(expr), levels_up};
        }
    }
    return Found{};
}

Result<Scope::FoundTable> Scope::find_system_columns(std::string_view name, int location) const {
    int levels_up = 0;
    for (const Scope* scope = this; scope; scope = scope->parent, ++levels_up) {
        const ScopeTable* match = nullptr;
        for (const ScopeTable& table : scope->tables) {
            if (!table.visible || table.is_row_version || !table.has_system_columns()) continue;
            if (match) return ambiguous_column(name, location);
            match = &table;
        }
        if (match) return FoundTable{match, levels_up};
    }
    return FoundTable{};
}

Result<Scope::FoundTable> Scope::find_table(std::string_view schema, std::string_view alias,
                                            int location) const {
    int levels_up = 0;
    for (const Scope* scope = this; scope; scope = scope->parent, ++levels_up) {
        const ScopeTable* match = nullptr;
        for (const ScopeTable& table : scope->tables) {
            if (!table.visible || table.alias != alias ||
                (!schema.empty() && table.schema != schema))
                continue;
            if (match)
                return error(SqlState::kAmbiguousAlias, "table reference \"{}\" is ambiguous",
                             alias)
                    .at(location);
            match = &table;
        }
        if (match && match->unreachable)
            return not_reachable(alias, location, SqlState::kInvalidColumnReference);
        if (match) return FoundTable{match, levels_up};
    }
    return FoundTable{};
}

}  // namespace aerolith

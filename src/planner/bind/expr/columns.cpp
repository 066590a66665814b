#include "planner/bind/expr/columns.h"

#include "catalog/inheritance.h"
#include "catalog/system_columns.h"
#include "functions/registry.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/column_hints.h"
#include "planner/bind/expr/qualifiers.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/resolve.h"
#include "planner/bind/stored/row_system_columns.h"

namespace aerolith {
namespace {

/// Returns whether the name of `table` stands for its only column, and not for a row.
bool is_scalar_function(const ScopeTable& table) {
    return table.is_function && table.columns.size() == 1 && table.dropped.empty() &&
           table.row_type == type_oid::kRecord;
}

/// Binds the attribute notation t.f as the call f(t).
Result<ExprPtr> bind_computed_column(BindContext& context, const ast::ColumnRef& ref,
                                     const ScopeTable& table, const Scope& scope, ExprPlace place) {
    const RoutineScope routines{context.environment.catalog, context.environment.search_path};
    const std::string_view name = ref.parts.back();
    // The name of a type would make the call a cast, which PostgreSQL does not allow in this notation.
    const bool is_built_in =
        !find_type_by_name(name) && !(Registry::instance().scalars(name).empty() &&
                                      Registry::instance().aggregates(name).empty());
    if (!context.symbols.is_replaying() && !is_built_in && routines.named("", name).empty())
        return Error(SqlState::kUndefinedFunction, "no such function");
    ast::ColumnRef row = ref;
    row.parts = ref.parts.first(ref.parts.size() - 1);
    row.star = !is_scalar_function(table);
    const std::string_view only_column[] = {table.alias,
                                            row.star ? std::string_view() : table.columns[0].name};
    if (!row.star) row.parts = {only_column, 2};
    ast::FunctionArgument argument;
    argument.value = &row;
    ast::FunctionCall call;
    call.location = ref.location;
    call.name.parts = ref.parts.last(1);
    call.arguments = {&argument, 1};
    return bind_function(context, call, scope, place);
}

/// Returns the error for a qualifier that names no table in scope.
Error missing_table(const BindContext& context, std::string_view alias, const Scope& scope,
                    int location) {
    for (const Scope* level = &scope; level; level = level->parent) {
        for (const Scope* beside = level->beside; beside; beside = beside->beside) {
            for (const ScopeTable& table : beside->tables) {
                if (table.alias != alias) continue;
                if (!level->lacks_lateral || beside != level->beside || table.unreachable)
                    return not_reachable(alias, location);
                return not_reachable(alias, location)
                    .hint("To reference that table, you must mark this subquery with LATERAL.");
            }
        }
        for (const ScopeTable& table : level->tables) {
            if (!table.visible && table.alias == alias) return not_reachable(alias, location);
            const RelationPtr relation = context.environment.catalog.relation(table.source);
            if (relation && relation->name == alias && table.alias != alias) {
                return error(SqlState::kUndefinedTable,
                             "invalid reference to FROM-clause entry for table \"{}\"", alias)
                    .hint(fmt::format("Perhaps you meant to reference the table alias \"{}\".",
                                      table.alias))
                    .at(location);
            }
        }
    }
    return error(SqlState::kUndefinedTable, "missing FROM-clause entry for table \"{}\"", alias)
        .at(location);
}

/// Returns a system column of a row that a stored expression reads, or null. The scope of such an expression has one
/// hidden entry of that name for each of its tables.
ExprPtr system_column_of_row(std::string_view name, const Scope& scope,
                             const Scope::FoundTable& found) {
    const Scope* owner = &scope;
    for (int level = 0; level < found.levels_up; ++level) owner = owner->parent;
    std::ptrdiff_t earlier = found.table - owner->tables.data();
    for (const Scope::Visible& column : owner->visible)
        if (!column.in_star && (column.name == name || column.name == qualified_only_name(name)) &&
            earlier-- == 0)
            return column.expr->clone();
    return nullptr;
}

/// If `value` is a system column of a policy's, rule's or trigger's row, records that in the definition being created.
ExprPtr with_system_use(BindContext& context, ExprPtr value) {
    if (context.symbols.is_recording() && value->kind == ExprKind::kColumn)
        if (const SystemColumn* column = row_system_column(value->column()))
            context.symbols.note(system_column_symbol(*column), column->type);
    return value;
}

Result<ExprPtr> bind_query_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope, ExprPlace place) {
    if (ref.star && !ref.parts.empty())
        return bind_row_star(context, ref, scope, ExprPlace::kOther, true);
    if (ref.star)
        return error(SqlState::kSyntaxError, "row expansion via \"*\" is not supported here")
            .at(ref.location);
    std::string_view column = ref.parts.back();
    if (ref.parts.size() == 1) {
        Scope::Found found = TRY(scope.find_column(column, ref.location));
        if (const SystemColumn* system = find_system_column(column)) {
            Scope::FoundTable table = TRY(scope.find_system_columns(column, ref.location));
            if (table.table && (!found.expr || table.levels_up < found.levels_up))
                return bind_system_column(context, *table.table, *system, ref.location);
        }
        if (found.expr) {
            context.note_columns(*found.expr);
            return with_system_use(context, std::move(found.expr));
        }
        Scope::FoundTable table = TRY(scope.find_table("", column, ref.location));
        if (table.table) {
            // A table name is a whole-row reference, except that a single-column function in FROM yields that column.
            if (is_scalar_function(*table.table)) {
                const ScopeColumn& only = table.table->columns.front();
                return make_column(only.id, only.type, ref.location);
            }
            return whole_row(context, *table.table, ref.location, true);
        }
        return no_such_column("", column, scope, ref.location);
    }
    std::string_view alias = ref.parts[ref.parts.size() - 2];
    Scope::FoundTable found = TRY(find_qualified_table(context, ref, scope));
    if (!found.table) {
        return missing_table(context, alias, scope, ref.location);
    }
    const ScopeColumn* match = nullptr;
    for (const ScopeColumn& candidate : found.table->columns) {
        if (candidate.name != column) continue;
        if (match) return ambiguous_column(column, ref.location);
        match = &candidate;
    }
    const SystemColumn* system = match ? nullptr : find_system_column(column);
    if (system && found.table->has_system_columns())
        return bind_system_column(context, *found.table, *system, ref.location);
    if (system)
        if (ExprPtr value = system_column_of_row(column, scope, found))
            return with_system_use(context, std::move(value));
    if (!match) {
        Result<ExprPtr> computed = bind_computed_column(context, ref, *found.table, scope, place);
        if (computed.ok() || computed.error().state() == SqlState::kInsufficientPrivilege ||
            computed.error().state() == SqlState::kFeatureNotSupported)
            return computed;
        return no_such_column(alias, column, scope, ref.location);
    }
    ExprPtr bound = match->reference(ref.location);
    context.note_columns(*bound);
    return bound;
}

/// Returns the argument of a composite type that is called `name`, or null.
ExprPtr composite_argument(BindContext& context, ast::List<std::string_view> name, int location) {
    const auto found = context.environment.variables->find(name);
    if (!found.ok() || !*found || (*found)->is_record ||
        !context.row_types.has_columns((*found)->places.front().type.oid))
        return nullptr;
    return variable_value(**found, location, true);
}

/// Binds `ref` as a column, or failing that as a field of a composite function argument.
Result<ExprPtr> bind_column_or_field(BindContext& context, const ast::ColumnRef& ref,
                                     const Scope& scope, ExprPlace place) {
    Result<ExprPtr> column = bind_query_column(context, ref, scope, place);
    if (column.ok() || ref.parts.size() < 2) return column;
    ExprPtr row = composite_argument(context, ref.parts.first(ref.parts.size() - 1), ref.location);
    if (!row) return column;
    return select_field(context, std::move(row), ref.parts.back(), ref.location);
}

}  // namespace

Status require_unmasked_xmin(BindContext& context, Oid table) {
    const Catalog& catalog = context.environment.catalog;
    const RelationPtr parent = catalog.relation(table);
    if (!parent) return {};
    std::vector<RelationPtr> family = descendants_of(table, catalog);
    family.insert(family.begin(), parent);
    for (const RelationPtr& member : family)
        if (const MaskedColumns masks = context.masks.masks_of(*member); !masks.empty())
            return mask_forbids("read xmin of", *member, masks.begin()->first)
                .hint("Use a version column to detect concurrent changes.");
    return {};
}

Result<ExprPtr> bind_column_ref(BindContext& context, const ast::ColumnRef& ref, const Scope& scope,
                                ExprPlace place) {
    Variables* variables = context.environment.variables;
    if (!variables || ref.star) return bind_query_column(context, ref, scope, place);
    const std::optional<Variables::Variable> variable = TRY(variables->find(ref.parts));
    if (!variable) return bind_column_or_field(context, ref, scope, place);
    if (std::ranges::any_of(variable->places, &Variables::Place::collation))
        context.uses.note_collation();
    if (variables->conflict() == Variables::Conflict::kVariable)
        return variable_value(*variable, ref.location, !ref.star);
    Result<ExprPtr> column = bind_query_column(context, ref, scope, place);
    if (column.ok()) {
        if (variables->conflict() == Variables::Conflict::kColumn) return column;
        return ambiguous_column(fmt::format("{}", fmt::join(ref.parts, ".")), ref.location)
            .detail("It could refer to either a PL/pgSQL variable or a table column.");
    }
    const SqlState state = column.error().state();
    if (state != SqlState::kUndefinedColumn && state != SqlState::kUndefinedTable) return column;
    return variable_value(*variable, ref.location, !ref.star);
}

Result<ExprPtr> bind_merge_column(BindContext& context, const ast::ColumnRef& ref,
                                  const Scope& scope) {
    ExprPtr column = TRY(bind_column_ref(context, ref, scope));
    for (const ScopeTable& table : scope.tables) {
        for (std::size_t i = 0; table.system && i < table.system->size(); ++i) {
            const ScanColumn& known = (*table.system)[i];
            if (column->kind != ExprKind::kColumn || known.id != column->column() ||
                known.number >= 0 || known.number == kTableOidColumn)
                continue;
            return error(SqlState::kInvalidColumnReference,
                         "cannot use system column \"{}\" in MERGE WHEN condition", known.name)
                .at(ref.location);
        }
    }
    return column;
}

Result<ExprPtr> bind_system_column(BindContext& context, const ScopeTable& table,
                                   const SystemColumn& column, int location) {
    if (!table.system) {
        if (table.is_row_version)
            return not_supported("a system column of OLD or NEW in this statement", location);
        if (column.number == kCtidColumn)
            return not_supported("ctid of a relation that is not a user table", location);
        const auto value = column.number == kTableOidColumn
                               ? static_cast<std::int32_t>(table.source)
                           : column.number == kXminColumn ? 1
                                                          : 0;
        return make_constant(Value::of<std::int32_t>({column.type}, value), location);
    }
    if (column.number == kXminColumn) TRY(require_unmasked_xmin(context, table.source));
    auto read = std::ranges::find(*table.system, column.number, &ScanColumn::number);
    if (read == table.system->end()) {
        read = table.system->insert(
            read, {column.number, context.new_column(), std::string(column.name), {column.type}});
        context.uses.remember_source(read->id, table.source, column.number);
    }
    if (QueryRecord* record = context.recorder.current())
        record->system_columns[read->id] = {read->name, table.system->front().id};
    ExprPtr value = make_column(read->id, read->type, location);
    context.uses.note_columns(*value);
    return table.if_present(std::move(value));
}

Status expand_star(BindContext& context, const ast::ColumnRef& ref, const Scope& scope,
                   std::vector<ProjectItem>& items) {
    auto add = [&](const std::string& name, ExprPtr expr) {
        ProjectItem item{{context.new_column(), name, expr->type}, std::move(expr)};
        context.row_types.remember_fields(item);
        items.push_back(std::move(item));
    };
    if (ref.parts.empty()) {
        if (scope.tables.empty())
            return error(SqlState::kSyntaxError, "SELECT * with no tables specified is not valid")
                .at(ref.location);
        for (const Scope::Visible& column : scope.visible) {
            if (!column.in_star) continue;
            context.note_columns(*column.expr);
            add(column.name, column.expr->clone());
        }
        return {};
    }
    std::string_view alias = ref.parts.back();
    Scope::FoundTable found = TRY(find_qualified_table(context, ref, scope));
    if (!found.table) {
        if (ExprPtr record = TRY(bind_record_variable(context, ref.parts, ref.location))) {
            const RowCall& row = record->get<RowCall>();
            for (std::size_t i = 0; i < row.names.size(); ++i)
                add(row.names[i], std::move(record->children[i]));
            return {};
        }
        return missing_table(context, alias, scope, ref.location);
    }
    for (const ScopeColumn& column : found.table->columns) {
        if (!column.in_star) continue;
        ExprPtr expr = column.reference(ref.location);
        context.note_columns(*expr);
        add(column.name, std::move(expr));
    }
    return {};
}

Result<ExprPtr> bind_record_variable(BindContext& context, ast::List<std::string_view> name,
                                     int location) {
    if (!context.environment.variables) return ExprPtr{};
    const std::optional<Variables::Variable> variable =
        TRY(context.environment.variables->find(name));
    if (variable && variable->is_record) return variable_value(*variable, location, false);
    ExprPtr argument = composite_argument(context, name, location);
    return argument ? expand_fields(context, *argument, location) : ExprPtr();
}

ExprPtr variable_value(const Variables::Variable& variable, int location, bool is_value) {
    std::vector<ExprPtr> fields;
    RowCall row;
    auto add = [&](const Variables::Place& place) {
        fields.push_back(make_expr(ExprKind::kParameter, place.type, {}, location,
                                   ParameterRef{place.parameter, place.collation}));
    };
    for (const Variables::Place& place : variable.places) {
        add(place);
        row.names.push_back(place.name);
    }
    if (!variable.is_record) return std::move(fields.front());
    if (is_value && variable.existence) {
        row.existence = static_cast<std::ptrdiff_t>(fields.size());
        add(*variable.existence);
    }
    row.alias = variable.name;
    return make_expr(ExprKind::kRow, {variable.row_type}, std::move(fields), location,
                     std::move(row));
}

}  // namespace aerolith

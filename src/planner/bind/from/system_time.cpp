#include "planner/bind/from/system_time.h"

#include "catalog/generated_columns.h"
#include "catalog/ledger_options.h"
#include "catalog/system_columns.h"
#include "common/bytes.h"
#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/from/changed_rows.h"
#include "planner/bind/from/declared_columns.h"
#include "planner/bind/query/locking.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

Result<RelationPtr> find_ledger_table(BindContext& context, const ast::RelationName& name) {
    if (!name.schema.empty() || !context.ctes.find(name.name)) {
        const auto [table, system] = TRY(context.names.find_source(name));
        if (table && ledger_table_id(*table)) return table;
    }
    return error(SqlState::kWrongObjectType, "\"{}\" is not a ledger table", name.name)
        .at(name.location);
}

Result<SetFunctionItem> bind_versions_call(BindContext& context, const ast::RelationRef& ref,
                                           Oid table, const Scope& scope) {
    constexpr Type kTime{type_oid::kTimestamptz};
    const auto functions = Registry::instance().sets("aerolith_ledger_versions");
    if (functions.empty()) return not_supported("FOR SYSTEM_TIME without the ledger feature");
    SetFunctionItem call;
    call.function = functions.front();
    call.is_defined = true;
    call.arguments.push_back(make_oid_constant(table));
    call.arguments.push_back(make_constant(Value::boolean(ref.only)));
    std::vector<ExprPtr> times;
    for (const ast::Expr* syntax : ref.sample->arguments) {
        ExprPtr time =
            TRY(bind_expr(context, *syntax, Scope(scope.parent), ExprPlace::kFunctionInFrom));
        times.push_back(
            TRY(context.coercer.coerce(std::move(time), kTime, CastContext::kAssignment)));
    }
    if (QueryRecord* record = context.recorder.current())
        for (const ExprPtr& time : times) record->tables[&ref].values.push_back(time->clone());
    call.arguments.push_back(make_constant(Value::boolean(times.size() == 1)));
    for (const std::int64_t bound : {INT64_MIN, INT64_MAX})
        call.arguments.push_back(make_constant(Value::of(kTime, bound)));
    std::ranges::move(times, call.arguments.end() - 2);
    return call;
}

/// Completes the projection and the scope entry. Returns the table's columns and tableoid.
std::vector<ScanColumn> add_version_columns(
    BindContext& context, const RelationDescriptor& table, SetFunctionItem& call,
    LogicalProject& project, ScopeTable& entry,
    std::span<const std::pair<std::string_view, Oid>> added) {
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped)
            row.push_back(
                {column.number, entry.columns[row.size()].id, column.name, {column.type.oid}});
    for (const auto& [name, type] : added) {
        const OutputColumn column = call.columns.emplace_back(context.new_output(name, {type}));
        project.items.push_back({column, make_column(column.id, column.type)});
        entry.columns.push_back({column.name, column.id, column.type, 0, false});
        // The row key has no column privileges, so it stands for the privilege on the whole table.
        if (name != kChangeNumberColumn)
            context.uses.remember_source(column.id, table.oid,
                                         name == "tableoid" ? kTableOidColumn : kRowKeyColumn);
        if (name == "tableoid")
            row.push_back({kTableOidColumn, column.id, column.name, column.type});
    }
    return row;
}

/// Moves the virtual columns of a projection into a second one, where their expressions see the collated columns.
LogicalPtr with_virtual_values(BindContext& context, LogicalPtr stored) {
    std::vector<ProjectItem>& items = stored->as<LogicalProject>().items;
    std::vector<ProjectItem> all;
    for (const ProjectItem& item : items) all.push_back(pass_through(item.column));
    std::erase_if(items, [&](const ProjectItem& item) {
        return context.virtual_columns.contains(item.column.id);
    });
    return project_above(std::move(stored), std::move(all));
}

/// Returns the attnums, of two bytes each, of the columns that decide which rows and values the role sees.
ExprPtr access_deciding_columns(const BindContext& context, const ScopeTable& stored) {
    std::set<ColumnId> read;
    if (stored.barrier)
        for (const ExprPtr& condition : stored.barrier->conditions)
            collect_columns(*condition, read);
    std::vector<std::int16_t> numbers;
    for (const ScanColumn& column : stored.stored_columns())
        if (read.contains(column.id)) numbers.push_back(column.number);
    for (const auto& masked : context.masks.masks_of(*stored.relation))
        for (const std::int16_t number : own_columns(masked.second))
            if (number != masked.first) numbers.push_back(number);
    std::string bytes;
    for (const std::int16_t number : numbers)
        if (number > 0) append_little(bytes, static_cast<std::uint16_t>(number));
    return make_constant(Value::of<std::string_view>({type_oid::kBytea}, bytes));
}

}  // namespace

Result<LogicalPtr> bind_system_time(BindContext& context, const ast::RelationRef& ref,
                                    Scope& scope) {
    const bool is_ledger = ref.has_system_time();
    const RelationPtr table =
        TRY(is_ledger ? find_ledger_table(context, ref.name) : find_changed_table(context, ref));
    const std::string_view alias = ref.alias.name.empty() ? ref.name.name : ref.alias.name;
    if (const auto locks = locks_on(alias, scope); !locks.empty())
        return not_lockable(locks.front(), "FOR SYSTEM_TIME");
    context.uses.use_table(table, TableAccess::kRead);
    auto versions = std::make_unique<LogicalSetFunction>();
    versions->alias = alias;
    SetFunctionItem& call = versions->items.emplace_back(
        TRY(is_ledger ? bind_versions_call(context, ref, table->oid, scope)
                      : bind_changed_rows_call(context, ref, table->oid)));
    // Earlier values may exceed the current length or precision.
    const auto widened = std::make_shared<RelationDescriptor>(*table);
    for (ColumnDescriptor& column : widened->columns) column.type.typmod = -1;
    LogicalPtr plan =
        with_declared_columns(context, widened, std::move(versions), call.columns, alias, scope);
    scope.tables.back().is_view = true;  // versions have no ctid or xmin

    ScopeTable stored;
    stored.relation = table;
    stored.family = std::make_shared<ScopeTable::Family>();
    stored.family->columns =
        add_version_columns(context, *table, call, plan->as<LogicalProject>(), scope.tables.back(),
                            is_ledger ? kLedgerVersionColumns : changed_row_columns());
    if (context.uses.is_executable() && has_virtual_columns(*table)) {
        context.virtual_columns.add_row(*table, stored.stored_columns());
        plan = with_virtual_values(context, std::move(plan));
    }
    TRY(context.policies.secure_scan(plan, stored, false));
    if (is_ledger) call.arguments.push_back(access_deciding_columns(context, stored));
    TRY(name_last_table(context, table.get(), ref, scope));
    context.recorder.record_table(ref, scope);
    return plan;
}

}  // namespace aerolith

#include "planner/bind/from/declared_columns.h"

#include "catalog/foreign_tables.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/make.h"

namespace aerolith {

LogicalPtr with_declared_columns(BindContext& context, const RelationPtr& relation, LogicalPtr rows,
                                 std::vector<OutputColumn>& outputs, std::string_view alias,
                                 Scope& scope) {
    context.uses.use_table(relation, TableAccess::kRead);
    context.uses.access(relation->oid).needed |= privilege::kSelect;
    ScopeTable& entry = scope.tables.emplace_back();
    entry.alias = alias;
    entry.source = relation->oid;
    auto project = make_above<LogicalProject>(std::move(rows));
    for (const ColumnDescriptor& column : relation->columns) {
        if (column.dropped) continue;
        outputs.push_back(context.new_output(column.name, column.type));
        ExprPtr value = make_column(outputs.back().id, column.type);
        if (const Collation* collation =
                column.collation.empty() ? nullptr : find_collation(column.collation))
            value = with_collation(std::move(value), *collation);
        const OutputColumn visible = context.new_output(column.name, column.type);
        project->items.push_back({visible, std::move(value)});
        entry.columns.push_back({column.name, visible.id, column.type, 0});
        context.uses.remember_source(visible.id, relation->oid, column.number);
    }
    return project;
}

LogicalPtr scan_unexpanded(BindContext& context, const RelationPtr& relation,
                           std::string_view alias, Scope& scope) {
    auto rows = std::make_unique<LogicalValues>();
    std::vector<ExprPtr>& nulls = rows->rows.emplace_back();
    for (const ColumnDescriptor& column : relation->columns)
        if (!column.dropped) nulls.push_back(make_constant(Value::null(column.type)));
    std::vector<OutputColumn>& outputs = rows->columns;
    return with_declared_columns(context, relation, std::move(rows), outputs, alias, scope);
}

Result<LogicalPtr> scan_foreign_table(BindContext& context, const RelationPtr& table,
                                      std::string_view alias, Scope& scope) {
    const Catalog& catalog = context.environment.catalog;
    if (handler_of_server(table->server, catalog) == ForeignHandler::kNone ||
        std::ranges::all_of(table->columns, &ColumnDescriptor::dropped))
        return foreign_access_error("reading a foreign table without columns", table->server,
                                    catalog);
    // Like any routine, the scan keeps the statement on the session's thread. It needs no EXECUTE privilege.
    const auto unchecked = context.uses.without_calls();
    TRY(context.uses.use_routine(foreign_scan_routine()));
    auto rows = std::make_unique<LogicalSetFunction>();
    rows->alias = alias;
    SetFunctionItem& call = rows->items.emplace_back();
    call.function = &foreign_scan_routine().set;
    call.is_defined = true;
    for (const Oid argument : {table->oid, context.uses.access(table->oid).role})
        call.arguments.push_back(make_oid_constant(argument));
    return with_declared_columns(context, table, std::move(rows), call.columns, alias, scope);
}

}  // namespace aerolith

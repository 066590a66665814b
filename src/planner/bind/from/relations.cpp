#include "planner/bind/from/relations.h"

#include "catalog/foreign_tables.h"
#include "common/scoped_value.h"
#include "planner/bind/change/family_binder.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/from.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/query.h"
#include "planner/bind/views/simple_view.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

constexpr int kDeepestView = 100;

LogicalPtr scan_virtual(BindContext& context, const VirtualTable& table, std::string_view alias,
                        Scope& scope) {
    auto scan = std::make_unique<LogicalVirtualScan>();
    scan->table = &table;
    scan->alias = alias;
    ScopeTable entry;
    entry.alias = alias;
    entry.source = table.oid;
    std::int16_t number = 0;
    for (const VirtualTable::Column& column : table.columns) {
        ColumnId id = context.new_column();
        scan->columns.push_back({++number, id, column.name, column.type});
        entry.columns.push_back({column.name, id, column.type, 0});
        context.uses.remember_source(id, table.oid, number);
    }
    scope.tables.push_back(std::move(entry));
    return scan;
}

/// A sequence read as a table of one row.
Result<LogicalPtr> bind_sequence_ref(BindContext& context, const RelationDescriptor& sequence,
                                     const ast::RelationRef& ref, Scope& scope) {
    auto view = std::make_shared<RelationDescriptor>();
    view->oid = sequence.oid;
    view->schema = sequence.schema;
    view->name = sequence.name;
    view->owner = sequence.owner;
    view->kind = RelationKind::kView;
    view->view_sql = fmt::format(
        "SELECT pg_catalog.aerolith_sequence_column({0}, 1) AS last_value, "
        "pg_catalog.aerolith_sequence_column({0}, 2) AS log_cnt, "
        "pg_catalog.aerolith_sequence_column({0}, 3) = 1 AS is_called",
        sequence.oid);
    const ScopedValue path(context.environment.search_path, std::vector<Oid>{kPgCatalogSchema});
    const ScopedValue trusted(context.names_internal_functions, true);
    return bind_view(context, view, ref, scope);
}

Result<SelectOutput> bind_view_query(BindContext& context, const RelationDescriptor& view,
                                     std::vector<ast::LockingClause> locks) {
    Parser parser;
    const std::vector<RawStatement> statements = TRY(parser.parse(view.view_sql));
    const InsideDefinition inside(context);
    const auto unrecorded = context.recorder.pause();
    const auto reader = context.uses.read_as(reader_of(view));
    const ScopedValue<Variables*> unseen(context.environment.variables, nullptr);
    return bind_select(context, statements.front().statement->as<ast::SelectStatement>(), nullptr,
                       true, std::move(locks));
}

}  // namespace

LogicalPtr scan_table(BindContext& context, const RelationPtr& table, std::string_view alias,
                      Scope& scope) {
    auto scan = std::make_unique<LogicalScan>();
    scan->table = table;
    scan->alias = alias;
    // Those of a partitioned table are not of its own rows.
    if (!table->partition_key)
        scan->statistics = context.environment.catalog.statistics(table->oid);
    if (!scan->statistics && context.environment.stored_bytes)
        scan->stored_bytes = context.environment.stored_bytes(*table);
    if (parse_boolean_word(table->option("segments")).value_or(true))
        scan->segment_bytes = context.environment.segment_bytes;
    ScopeTable entry;
    entry.alias = alias;
    entry.relation = table;
    entry.source = table->oid;
    entry.scan = scan.get();
    if (table->has_rows()) entry.system = &scan->columns;
    for (const ColumnDescriptor& column : table->columns) {
        if (column.dropped) continue;
        ColumnId id = context.new_column();
        scan->columns.push_back({column.number, id, column.name, column.type});
        entry.columns.push_back({column.name, id, column.type, 0});
        context.uses.remember_source(id, table->oid, column.number);
    }
    scope.tables.push_back(std::move(entry));
    bind_scan_indexes(context, *scan);
    return scan;
}

Result<LogicalPtr> bind_relation_ref(BindContext& context, const ast::RelationRef& ref,
                                     Scope& scope, Oid target) {
    std::string_view alias = ref.alias.name.empty() ? ref.name.name : ref.alias.name;
    // What is changed is a table, whatever WITH queries are called.
    if (ref.name.schema.empty() && target == kInvalidOid) {
        if (CteBinding* binding = context.ctes.find(ref.name.name)) {
            LogicalPtr scan = TRY(context.ctes.scan(*binding, ref, scope));
            ScopeTable entry = std::move(scope.tables.back());
            scope.tables.pop_back();
            TRY(add_table(std::move(entry), ref.alias, scope));
            return scan;
        }
    }
    if (context.environment.variables && ref.name.schema.empty()) {
        if (const auto rows = context.environment.variables->find_rows(ref.name.name)) {
            auto scan = std::make_unique<LogicalCteScan>();
            scan->cte = rows->number;
            scan->alias = alias;
            ScopeTable entry;
            entry.alias = alias;
            for (const Variables::Place& column : rows->columns) {
                scan->columns.push_back(context.new_output(column.name, column.type));
                entry.columns.push_back({column.name, scan->columns.back().id, column.type, 0});
            }
            TRY(add_table(std::move(entry), ref.alias, scope));
            return scan;
        }
    }
    auto finish = [&](LogicalPtr plan, std::string_view schema) -> Result<LogicalPtr> {
        ScopeTable entry = std::move(scope.tables.back());
        scope.tables.pop_back();
        if (ref.alias.name.empty()) entry.schema = schema;
        TRY(add_table(std::move(entry), ref.alias, scope));
        return plan;
    };
    auto find_virtual = [&](std::string_view schema) -> Result<LogicalPtr> {
        const VirtualTable* table = VirtualTables::find(schema, ref.name.name);
        if (!table) return LogicalPtr{};
        if (!ref.name.schema.empty()) TRY(context.names.find_schema(schema, ref.name.location));
        context.uses.access(table->oid).needed |= privilege::kSelect;
        if (table->view_sql.empty())
            return finish(scan_virtual(context, *table, alias, scope), schema);
        auto view = std::make_shared<RelationDescriptor>();
        view->oid = table->oid;
        view->name = table->name;
        view->kind = RelationKind::kView;
        view->owner = kBootstrapRole;
        view->view_sql = table->view_sql;
        // A user-defined operator or function on the reader's path must not replace a built-in one.
        const ScopedValue path(context.environment.search_path, std::vector<Oid>{kPgCatalogSchema});
        return bind_view(context, view, ref, scope);
    };
    if (!ref.name.schema.empty()) {
        LogicalPtr found = TRY(find_virtual(ref.name.schema));
        if (found) return found;
    }
    const Catalog& catalog = context.environment.catalog;
    RelationPtr relation;
    if (ref.name.schema.empty()) {
        for (Oid schema : context.environment.search_path) {
            const SchemaDescriptor* descriptor = catalog.schema(schema);
            if (!descriptor) continue;
            LogicalPtr found = TRY(find_virtual(descriptor->name));
            if (found) return found;
            relation = catalog.find_relation(schema, ref.name.name);
            if (relation) break;
        }
    }
    if (!relation) relation = TRY(context.names.find_relation(ref.name));
    context.names.note_name(*relation, !ref.name.schema.empty(), ref.name.location);
    if (relation->kind == RelationKind::kView && relation->oid != target) {
        TRY(check_views_allowed(context, *relation));
        return bind_view(context, relation, ref, scope);
    }
    if (relation->kind == RelationKind::kSequence)
        return bind_sequence_ref(context, *relation, ref, scope);
    if (relation->kind == RelationKind::kForeignTable) return no_handler(*relation, catalog);
    context.uses.use_table(relation, TableAccess::kRead);
    const bool is_target = relation->oid == target;
    if (!is_target) context.uses.access(relation->oid).needed |= privilege::kSelect;
    const bool has_children = !ref.only && !catalog.children(relation->oid).empty();
    LogicalPtr scan = has_children && !is_target && !context.recorder.is_on()
                          ? TRY(FamilyBinder(context).scan(relation, alias, scope))
                          : scan_table(context, relation, alias, scope);
    if (TRY(context.policies.is_secured(*relation)))
        TRY(context.policies.secure_scan(scan, scope.tables.back(), is_target));
    return finish(std::move(scan), context.names.schema_name(*relation));
}

Status check_views_allowed(BindContext& context, const RelationDescriptor& view) {
    const std::string kinds =
        TRY(context.environment.eval.setting("restrict_nonsystem_relation_kind", true));
    if (kinds.find("view") == kinds.npos) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "access to non-system view \"{}\" is restricted", view.name);
}

Result<LogicalPtr> bind_view(BindContext& context, const RelationPtr& view,
                             const ast::RelationRef& ref, Scope& scope) {
    // Views of the catalog are used like tables: locked, and in the way of a drop. System views are
    // not.
    if (view->schema != kInvalidOid) context.uses.use_table(view, TableAccess::kRead);
    context.uses.access(view->oid).needed |= privilege::kSelect;
    if (context.names.definition_depth() >= kDeepestView)
        return error(SqlState::kInvalidRecursion, "infinite recursion detected in view \"{}\"",
                     view->name);
    std::string_view alias = ref.alias.name.empty() ? ref.name.name : ref.alias.name;
    std::vector<ast::LockingClause> locks;
    if (view->schema != kInvalidOid) locks = locks_on(alias, scope);
    if (!locks.empty()) context.uses.access(view->oid).needed |= privilege::kUpdate;
    SelectOutput output = TRY(bind_view_query(context, *view, std::move(locks)));
    ScopeTable entry;
    entry.alias = alias;
    entry.source = view->oid;
    std::int16_t number = 0;
    for (std::size_t i = 0; i < output.columns.size(); ++i) {
        const OutputColumn& column = output.columns[i];
        std::string name = i < view->columns.size() ? view->columns[i].name : column.name;
        entry.columns.push_back({name, column.id, column.type, 0});
        context.uses.remember_source(column.id, view->oid, ++number);
    }
    TRY(add_table(std::move(entry), ref.alias, scope));
    return std::move(output.plan);
}

}  // namespace aerolith

#include "planner/bind/from/relations.h"

#include "catalog/generated_columns.h"
#include "catalog/system_columns.h"
#include "catalog/tree_codec.h"
#include "common/scoped_value.h"
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/declared_columns.h"
#include "planner/bind/from/foreign_source.h"
#include "planner/bind/from/from.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/query.h"
#include "planner/bind/views/simple_view.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

constexpr int kMaxViewDepth = 100;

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

/// Appends the columns of a view or foreign table to the scope without expanding it, for deparsing.
LogicalPtr scan_for_display(BindContext& context, const RelationDescriptor& relation,
                            std::string_view alias, Scope& scope) {
    auto rows = std::make_unique<LogicalValues>();
    ScopeTable& entry = scope.tables.emplace_back();
    entry.alias = alias;
    entry.source = relation.oid;
    for (const ColumnDescriptor& column : relation.columns) {
        if (column.dropped) continue;
        rows->columns.push_back(context.new_output(column.name, column.type));
        entry.columns.push_back({column.name, rows->columns.back().id, column.type, 0});
    }
    return rows;
}

/// Binds the query of a view with its owner's privileges, and appends its columns to the scope. The
/// caller has chosen the symbol table.
Result<LogicalPtr> scan_query(BindContext& context, const RelationDescriptor& view,
                              const ast::Statement& query, std::string_view alias, Scope& scope) {
    context.uses.access(view.oid).needed |= privilege::kSelect;
    if (context.names.definition_depth() >= kMaxViewDepth)
        return error(SqlState::kInvalidRecursion, "infinite recursion detected in view \"{}\"",
                     view.name);
    std::vector<ast::LockingClause> locks;
    if (view.schema != kInvalidOid) locks = locks_on(alias, scope);
    if (!locks.empty()) context.uses.access(view.oid).needed |= privilege::kUpdate;
    SelectOutput output;
    {
        const InsideDefinition inside(context);
        const auto unrecorded = context.recorder.pause();
        const auto masked_readers = context.masks.view_scope();
        context.masks.keep_reader();
        const auto reader = context.uses.read_as(view_access_role(view));
        output = TRY(bind_select(context, query.as<ast::SelectStatement>(), nullptr, true,
                                 std::move(locks)));
    }
    ScopeTable& entry = scope.tables.emplace_back();
    entry.alias = alias;
    entry.source = view.oid;
    std::int16_t number = 0;
    for (std::size_t i = 0; i < output.columns.size(); ++i) {
        const OutputColumn& column = output.columns[i];
        std::string name = i < view.columns.size() ? view.columns[i].name : column.name;
        entry.columns.push_back({name, column.id, column.type, 0});
        context.uses.remember_source(column.id, view.oid, ++number);
    }
    return std::move(output.plan);
}

/// Like scan_query(), for a server-supplied query that sees only built-in objects.
Result<LogicalPtr> scan_built_in_query(BindContext& context, const RelationDescriptor& view,
                                       std::string_view sql, std::string_view alias, Scope& scope) {
    const std::vector<RawStatement> parsed = TRY(Parser().parse(sql));
    const BoundTree no_symbols;
    const InsideTree inside(context, no_symbols);
    return scan_query(context, view, *parsed.front().statement, alias, scope);
}

/// A sequence is read as a table of one row.
Result<LogicalPtr> scan_sequence(BindContext& context, const RelationPtr& sequence,
                                 std::string_view alias, Scope& scope) {
    context.uses.use_table(sequence, TableAccess::kRead);
    const ScopedValue trusted(context.names_internal_functions, true);
    return scan_built_in_query(context, *sequence,
                               fmt::format("SELECT aerolith_sequence_column({0}, 1) AS last_value, "
                                           "aerolith_sequence_column({0}, 2) AS log_cnt, "
                                           "aerolith_sequence_column({0}, 3) = 1 AS is_called",
                                           sequence->oid),
                               alias, scope);
}

Result<LogicalPtr> scan_system_table(BindContext& context, const VirtualTable& table,
                                     std::string_view alias, Scope& scope) {
    context.uses.access(table.oid).needed |= privilege::kSelect;
    if (table.view_sql.empty() || context.recorder.is_on())
        return scan_virtual(context, table, alias, scope);
    RelationDescriptor view;
    view.oid = table.oid;
    view.name = table.name;
    view.owner = kBootstrapRole;
    return scan_built_in_query(context, view, table.view_sql, alias, scope);
}

Result<LogicalPtr> scan_transition_table(BindContext& context, const Variables::Rows& rows,
                                         const ast::RelationRef& ref, std::string_view alias,
                                         Scope& scope) {
    auto scan = std::make_unique<LogicalCteScan>();
    context.reads_transition_table = true;
    scan->cte = rows.number;
    scan->alias = alias;
    auto collated = std::make_unique<LogicalProject>();
    ScopeTable entry;
    entry.alias = alias;
    const bool has_collations = std::ranges::any_of(rows.columns, &Variables::Place::collation);
    for (const Variables::Place& column : rows.columns) {
        ColumnId id = scan->columns.emplace_back(context.new_output(column.name, column.type)).id;
        if (has_collations) {
            ExprPtr value = make_column(id, column.type);
            if (column.collation) value = with_collation(std::move(value), *column.collation);
            collated->items.push_back(
                {context.new_output(column.name, column.type), std::move(value)});
            id = collated->items.back().column.id;
        }
        entry.columns.push_back({column.name, id, column.type, 0});
    }
    TRY(add_table(std::move(entry), ref.alias, scope));
    if (!has_collations) return LogicalPtr(std::move(scan));
    context.uses.note_collation();
    collated->children.push_back(std::move(scan));
    return LogicalPtr(std::move(collated));
}

/// The fields of an anonymous record are known only from the query of its view.
bool has_pseudo_type(const ColumnDescriptor& column) {
    return type_info(column.type.oid).kind == 'p';
}

/// Appends the relation to the scope. `is_target` is true if the statement modifies it.
Result<LogicalPtr> scan_relation(BindContext& context, const RelationPtr& relation,
                                 const ast::RelationRef& ref, std::string_view alias,
                                 bool is_target, Scope& scope) {
    const Catalog& catalog = context.environment.catalog;
    if (relation->kind == RelationKind::kSequence)
        return scan_sequence(context, relation, alias, scope);
    if (!relation->has_rows() && !relation->server && context.recorder.is_on())
        return scan_for_display(context, *relation, alias, scope);
    const bool is_described = context.environment.purpose == BindPurpose::kDescribe;
    const bool has_children = !ref.only && !catalog.children(relation->oid).empty();
    if (relation->kind == RelationKind::kView && !is_target) {
        TRY(check_views_allowed(context, *relation));
        if (is_described && std::ranges::none_of(relation->columns, has_pseudo_type))
            return scan_unexpanded(context, relation, alias, scope);
        return scan_view(context, relation, alias, scope);
    }
    TRY(check_foreign_scan(context, *relation));
    context.uses.use_table(relation, TableAccess::kRead);
    if (!is_target) context.uses.access(relation->oid).needed |= privilege::kSelect;
    LogicalPtr scan = has_children && !is_target && !context.recorder.is_on()
                          ? TRY(InheritanceBinder(context).scan(relation, alias, scope))
                          : scan_table(context, relation, alias, scope);
    TRY(context.policies.secure_scan(scan, scope.tables.back(), is_target));
    return scan;
}

/// The partitions of a table share its alias.
void number_scans(LogicalOp& op, std::string_view alias, std::uint32_t repetition) {
    if (op.kind == LogicalKind::kScan && op.as<LogicalScan>().alias == alias)
        op.as<LogicalScan>().repetition = repetition;
    for (const LogicalPtr& child : op.children) number_scans(*child, alias, repetition);
}

}  // namespace

LogicalPtr scan_table(BindContext& context, const RelationPtr& table, std::string_view alias,
                      Scope& scope) {
    auto scan = std::make_unique<LogicalScan>();
    const auto& assume = context.environment.with_assumed_indexes;
    scan->table = assume ? assume(table) : table;
    scan->alias = alias;
    // The statistics of a partitioned table describe its partitions, not its own (empty) storage.
    if (!table->partition_key)
        scan->statistics = context.environment.catalog.statistics(table->oid);
    scan->foreign = bind_foreign_source(context, *table);
    constexpr double kGuessedForeignBytes = 10 * 8192;  // as in postgres_fdw
    if (scan->foreign)
        scan->stored_bytes = kGuessedForeignBytes;
    else if (!scan->statistics && context.environment.stored_bytes)
        scan->stored_bytes = context.environment.stored_bytes(*table);
    if (parse_boolean_word(table->option("segments")).value_or(true))
        scan->segment_bytes = context.environment.segment_bytes;
    ScopeTable entry;
    entry.alias = alias;
    entry.relation = table;
    entry.source = table->oid;
    entry.scan = scan.get();
    if (table->has_rows() || table->server) entry.system = &scan->columns;
    for (const ColumnDescriptor& column : table->columns) {
        if (column.dropped) continue;
        ColumnId id = context.new_column();
        scan->columns.push_back({column.number, id, column.name, column.type});
        entry.columns.push_back({column.name, id, column.type, 0});
        context.uses.remember_source(id, table->oid, column.number);
    }
    if (has_virtual_columns(*table) && table->has_rows() && context.uses.is_executable()) {
        scan->columns.push_back(
            {kTableOidColumn, context.new_column(), "tableoid", {type_oid::kOid}});
        context.uses.remember_source(scan->columns.back().id, table->oid, kTableOidColumn);
        context.virtual_columns.add_row(*table, scan->columns);
    }
    scope.tables.push_back(std::move(entry));
    bind_scan_indexes(context, *scan);
    return scan;
}

Result<LogicalPtr> bind_relation_ref(BindContext& context, const ast::RelationRef& ref,
                                     Scope& scope, Oid target) {
    std::string_view alias = ref.alias.name.empty() ? ref.name.name : ref.alias.name;
    // The target of a data-modifying statement is never a WITH query.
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
            return scan_transition_table(context, *rows, ref, alias, scope);
        }
    }
    auto source = context.names.find_source(ref.name);
    if (!source.ok() && source.error().state() == SqlState::kUndefinedTable &&
        ref.name.schema.empty() && context.ctes.is_being_defined(ref.name.name))
        return source.take_error()
            .detail(fmt::format("There is a WITH item named \"{}\", but it cannot be referenced "
                                "from this part of the query.",
                                ref.name.name))
            .hint("Use WITH RECURSIVE, or re-order the WITH items to remove forward references.");
    const auto [relation, system] = TRY(std::move(source));
    LogicalPtr plan =
        TRY(system ? scan_system_table(context, *system, alias, scope)
                   : scan_relation(context, relation, ref, alias, relation->oid == target, scope));
    if (const std::uint32_t earlier = context.alias_uses[std::string(alias)]++)
        number_scans(*plan, alias, earlier);
    if (system) scope.tables.back().is_view = !system->view_sql.empty();
    if (system && ref.alias.name.empty()) scope.tables.back().schema = system->schema;
    TRY(name_last_table(context, relation.get(), ref, scope));
    return plan;
}

Status name_last_table(BindContext& context, const RelationDescriptor* relation,
                       const ast::RelationRef& ref, Scope& scope) {
    ScopeTable entry = std::move(scope.tables.back());
    scope.tables.pop_back();
    entry.is_view |= relation && relation->kind == RelationKind::kView;
    if (relation && ref.alias.name.empty()) entry.schema = context.symbols.schema_name(*relation);
    if (relation && !relation->sequence && context.symbols.is_active())
        context.symbols.name_columns(entry, relation->oid, live_columns(relation->columns));
    return add_table(std::move(entry), ref.alias, scope);
}

Status check_views_allowed(BindContext& context, const RelationDescriptor& view) {
    const std::string kinds =
        TRY(context.environment.eval.setting("restrict_nonsystem_relation_kind", true));
    if (kinds.find("view") == kinds.npos) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "access to non-system view \"{}\" is restricted", view.name);
}

Result<LogicalPtr> scan_view(BindContext& context, const RelationPtr& view, std::string_view alias,
                             Scope& scope) {
    context.uses.use_table(view, TableAccess::kRead);
    const std::shared_ptr<const ast::Statement> query = TRY(decode_statement(view->query->nodes));
    const InsideTree inside(context, *view->query);
    return scan_query(context, *view, *query, alias, scope);
}

}  // namespace aerolith

#include "planner/bind/change/target.h"

#include "catalog/authority.h"
#include "catalog/foreign_tables.h"
#include "catalog/publications.h"
#include "planner/bind/change/arbiters.h"
#include "planner/bind/change/row_checks.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/from/foreign_source.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/recheck.h"
#include "planner/bind/views/view_change.h"

namespace aerolith {
namespace {

Error system_table_not_writable(const ast::RelationName& name, const BindEnvironment& environment) {
    if (!AccessChecker(environment.catalog, environment.database_oid)
             .is_superuser(environment.role))
        return error(SqlState::kInsufficientPrivilege, "permission denied for table {}", name.name)
            .at(name.location);
    return not_supported(fmt::format("this change of the system table {}", name.name),
                         name.location)
        .hint("Use the CREATE, ALTER or DROP statement for the object.");
}

}  // namespace

Result<RelationPtr> find_target(BindContext& context, const ast::RelationName& name,
                                std::uint8_t event) {
    std::string_view schema = name.schema;
    RelationPtr table = TRY(context.names.find_relation(name, true));
    if (!table && (schema.empty() || VirtualTables::find(schema, name.name))) {
        for (std::string_view system : {"pg_catalog", "information_schema", "aerolith"}) {
            if ((schema.empty() && system == "pg_catalog") || schema == system) {
                if (VirtualTables::find(system, name.name))
                    return system_table_not_writable(name, context.environment);
            }
        }
    }
    if (!table) table = TRY(context.names.find_relation(name));

    // Only the statement that REFRESH ... CONCURRENTLY generates can change a materialized view.
    if (table->kind == RelationKind::kMaterializedView &&
        std::ranges::count(context.environment.constrained_tables, table->oid) == 0) {
        return error(SqlState::kWrongObjectType, "cannot change materialized view \"{}\"",
                     table->name);
    }
    if (table->kind == RelationKind::kSequence) {
        return error(SqlState::kWrongObjectType, "cannot change sequence \"{}\"", table->name)
            .at(name.location);
    }
    context.uses.use_table(table, TableAccess::kWrite);
    return ViewChange::as_target(table, event, context.environment);
}

std::vector<ScanColumn> row_columns(BindContext& context, const RelationDescriptor& table) {
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table.columns) {
        if (!column.dropped)
            row.push_back({column.number, context.new_column(), column.name, column.type});
    }
    context.virtual_columns.add_row(table, row);
    return row;
}

void note_written(BindContext& context, const LogicalModify& change) {
    RelationAccess& used = context.uses.access(change.table->oid);
    const bool inserts = change.kind == LogicalKind::kInsert;
    (inserts ? used.inserted : used.updated).insert(change.given.begin(), change.given.end());
    if (!inserts) return;
    for (const AssignmentTarget& target : change.as<LogicalInsert>().conflict.assignments)
        used.updated.insert(target.number);
}

Status check_publishable_change(const BindContext& context, const RelationDescriptor& table,
                                bool deletes) {
    if (context.environment.purpose != BindPurpose::kExecute || context.recorder.is_on()) return {};
    return check_replica_identity(table,
                                  deletes ? TriggerDescriptor::kDelete : TriggerDescriptor::kUpdate,
                                  context.environment.catalog);
}

Status check_foreign_target(const BindContext& context, const LogicalModify& change) {
    if (!change.table->server || context.environment.purpose == BindPurpose::kDescribe) return {};
    return check_foreign_change(*change.table,
                                change.kind == LogicalKind::kInsert   ? TriggerDescriptor::kInsert
                                : change.kind == LogicalKind::kUpdate ? TriggerDescriptor::kUpdate
                                                                      : TriggerDescriptor::kDelete,
                                context.environment.catalog);
}

Result<bool> applies_replicated_changes(const BindContext& context,
                                        const RelationDescriptor& table) {
    // Foreign key actions, which also generate statements, do not run in a replica.
    return std::ranges::count(context.environment.constrained_tables, table.oid) > 0 &&
           TRY(context.environment.eval.setting("session_replication_role", true)) == "replica";
}

Status complete_change(BindContext& context, LogicalModify& change, const ScopeTable* target,
                       const ast::OnConflict* conflict, bool reads_target) {
    note_written(context, change);
    const bool deletes = change.kind == LogicalKind::kDelete;
    TRY(check_foreign_target(context, change));
    if (deletes || change.kind == LogicalKind::kUpdate ||
        (conflict && !change.as<LogicalInsert>().conflict.assignments.empty()))
        TRY(check_publishable_change(context, *change.table, deletes));
    if (conflict) TRY(bind_arbiters(context, *conflict, change.as<LogicalInsert>()));
    if (change.kind == LogicalKind::kDelete) {
        auto& erase = change.as<LogicalDelete>();
        erase.mark = mark_target(context, *target, RowLockStrength::kUpdate);
        erase.row = erase.mark.columns;
        std::erase_if(erase.row, [](const ScanColumn& column) { return column.number < 0; });
        erase.recheck = conditions_to_recheck(change.child());
        bind_foreign_keys(context, change);
        TRY(bind_foreign_change(context, change));
        return context.policies.secure_change(change, target, reads_target);
    }
    if (change.kind == LogicalKind::kUpdate) {
        auto& update = change.as<LogicalUpdate>();
        // As in PostgreSQL, updating a key column takes the stronger row lock.
        const bool changes_key = std::ranges::any_of(change.given, [&](std::int16_t column) {
            return is_key_column(*change.table, column);
        });
        update.mark =
            mark_target(context, *target,
                        changes_key ? RowLockStrength::kUpdate : RowLockStrength::kNoKeyUpdate);
        update.recheck = conditions_to_recheck(change.child());
    }
    TRY(bind_checks(context, change));
    return context.policies.secure_change(change, target, reads_target);
}

}  // namespace aerolith

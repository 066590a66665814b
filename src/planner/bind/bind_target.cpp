#include "catalog/foreign_tables.h"
#include "planner/bind/binder.h"
#include "planner/bind/recheck.h"
#include "planner/bind/views/view_change.h"

/// The table that INSERT, UPDATE and DELETE change.
namespace aerolith {

Result<RelationPtr> Binder::find_target(const ast::RelationName& name, std::uint8_t event) {
    std::string_view schema = name.schema;
    RelationPtr table = TRY(find_relation(name, true));
    if (!table && (schema.empty() || VirtualTables::find(schema, name.name))) {
        for (std::string_view system : {"pg_catalog", "information_schema", "aerolith"}) {
            if ((schema.empty() && system == "pg_catalog") || schema == system) {
                if (VirtualTables::find(system, name.name)) {
                    return error(SqlState::kInsufficientPrivilege, "permission denied for table {}",
                                 name.name)
                        .at(name.location);
                }
            }
        }
    }
    if (!table) table = TRY(find_relation(name));

    if (table->kind == RelationKind::kMaterializedView) {
        return error(SqlState::kWrongObjectType, "cannot change materialized view \"{}\"",
                     table->name);
    }
    if (table->kind == RelationKind::kForeignTable) return no_handler(*table, environment_.catalog);
    if (table->kind == RelationKind::kSequence) {
        return error(SqlState::kWrongObjectType, "cannot change sequence \"{}\"", table->name)
            .at(name.location);
    }
    use_table(table, TableAccess::kWrite);
    return ViewChange::as_target(table, event, environment_);
}

void Binder::note_written(const LogicalModify& change) {
    RelationAccess& used = access(change.table->oid, check_as_);
    const bool inserts = change.kind == LogicalKind::kInsert;
    (inserts ? used.inserted : used.updated).insert(change.given.begin(), change.given.end());
    if (!inserts) return;
    for (const AssignmentTarget& target :
         static_cast<const LogicalInsert&>(change).conflict.assignments)
        used.updated.insert(target.number);
}

Status Binder::complete_change(LogicalModify& change, const ScopeTable* target,
                               const ast::OnConflict* conflict) {
    note_written(change);
    if (conflict) TRY(bind_arbiters(*conflict, static_cast<LogicalInsert&>(change)));
    if (change.kind == LogicalKind::kDelete) {
        auto& erase = static_cast<LogicalDelete&>(change);
        erase.mark = mark_target(*target, RowLockStrength::kUpdate);
        erase.row = erase.mark.columns;
        std::erase_if(erase.row, [](const ScanColumn& column) { return column.number < 0; });
        erase.recheck = conditions_to_recheck(change.child());
        bind_foreign_keys(change);
        return secure_change(change, target);
    }
    if (change.kind == LogicalKind::kUpdate) {
        auto& update = static_cast<LogicalUpdate&>(change);
        // Who changes a key takes the stronger lock, as in PostgreSQL.
        const bool changes_key = std::ranges::any_of(change.given, [&](std::int16_t column) {
            return is_key_column(*change.table, column);
        });
        update.mark = mark_target(
            *target, changes_key ? RowLockStrength::kUpdate : RowLockStrength::kNoKeyUpdate);
        update.recheck = conditions_to_recheck(change.child());
    }
    TRY(bind_checks(change));
    return secure_change(change, target);
}

/// FROM of UPDATE and USING of DELETE: the target stands there, but LATERAL must not read it.
Result<LogicalPtr> Binder::bind_from_beside_target(ast::List<const ast::TableRef*> from,
                                                   Scope& scope) {
    scope.tables.front().unreachable = true;
    LogicalPtr plan = TRY(bind_from(from, scope));
    scope.tables.front().unreachable = false;
    return plan;
}

std::vector<ScanColumn> Binder::row_columns(const RelationDescriptor& table) {
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table.columns) {
        if (!column.dropped) row.push_back({column.number, new_column(), column.name, column.type});
    }
    return row;
}

RowMark Binder::mark_target(const ScopeTable& entry, RowLockStrength strength) {
    RowMark mark;
    mark.table = entry.relation;
    mark.alias = entry.alias;
    mark.strength = strength;
    complete_mark(mark, entry);
    mark.row_key = row_key_of(*entry.scan);
    return mark;
}

void Binder::complete_mark(RowMark& mark, const ScopeTable& table) {
    mark.columns.clear();
    for (const ScanColumn& column : table.scan->columns) {
        if (column.number != kRowKeyColumn) mark.columns.push_back(column);
    }
}

ColumnId Binder::row_key_of(LogicalScan& scan) {
    for (const ScanColumn& column : scan.columns) {
        if (column.number == kRowKeyColumn) return column.id;
    }
    scan.columns.push_back({kRowKeyColumn, new_column(), "", {type_oid::kBytea}});
    return scan.columns.back().id;
}

}  // namespace aerolith

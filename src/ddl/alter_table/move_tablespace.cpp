// ALTER ... ALL IN TABLESPACE.
#include "catalog/tablespaces.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/objects/tablespace.h"

namespace aerolith {
namespace {

/// Moves the table or its indexes, as `type` selects. Returns whether anything was in `source`.
bool move_between_tablespaces(RelationDescriptor& table, ast::ObjectType type, Oid source,
                              Oid target) {
    bool has_moved = false;
    const auto move = [&](Oid& tablespace) {
        if (tablespace != source) return;
        tablespace = target;
        has_moved = true;
    };
    if (type == ast::ObjectType::kIndex)
        for (IndexDescriptor& index : table.indexes) move(index.tablespace);
    else if (table.kind == (type == ast::ObjectType::kTable ? RelationKind::kTable
                                                            : RelationKind::kMaterializedView))
        move(table.tablespace);
    return has_moved;
}

Status lock_moved_table(const RelationDescriptor& table, bool nowait, StatementContext& context) {
    TRY(require_owner(table, context));
    if (TRY(context.transaction().lock_relation(
            table.oid, RelationLockMode::kAccessExclusive,
            nowait ? WaitPolicy::kSkipLocked : WaitPolicy::kBlock)) != LockOutcome::kNotAvailable)
        return {};
    return error(SqlState::kObjectInUse,
                 "aborting because lock on relation \"{}.{}\" is not available",
                 context.catalog().schema(table.schema)->name, table.name);
}

}  // namespace

Status move_all_in_tablespace(const ast::AlterTableStatement& statement,
                              StatementContext& context) {
    std::set<Oid> owners;
    for (const ast::RoleSpec& owner : statement.owners)
        owners.insert(TRY(role_of(owner, context))->oid);
    const std::string_view name = statement.all_in_tablespace;
    Oid source = find_tablespace(name, context.catalog());
    if (!source) return undefined_object("tablespace", name);
    if (source == kGlobalTablespace || statement.commands[0].name == "pg_global")
        return Error(SqlState::kInvalidParameterValue,
                     "cannot move relations in to or out of pg_global tablespace");
    if (source == database_tablespace(context.database(), context.catalog())) source = kInvalidOid;
    const Oid target = TRY(choose_tablespace(statement.commands[0].name, context));
    if (source == target) return {};

    std::vector<RelationPtr> tables;
    for (const auto& [oid, table] : context.catalog().relations()) {
        if (table->temporary || (!owners.empty() && !owners.contains(table->owner))) continue;
        if (RelationDescriptor copy = *table;
            move_between_tablespaces(copy, statement.object_type, source, target))
            tables.push_back(table);
    }
    if (tables.empty())
        context.notice(Severity::kNotice, "no matching relations in tablespace \"{}\" found",
                       source ? name : "(database default)");
    for (const RelationPtr& table : tables)
        TRY(lock_moved_table(*table, statement.nowait, context));
    TRY(context.refresh_catalog());
    for (const RelationPtr& table : tables) {
        const RelationPtr locked = context.catalog().relation(table->oid);
        if (!locked) continue;
        RelationDescriptor changed = *locked;
        move_between_tablespaces(changed, statement.object_type, source, target);
        TRY(context.store().put(changed));
    }
    return context.catalog_changed();
}

}  // namespace aerolith

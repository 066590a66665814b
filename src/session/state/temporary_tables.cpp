#include "session/state/temporary_tables.h"

#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/tables/referencing.h"
#include "executor/rows/table_writer.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

/// ON COMMIT DELETE ROWS. As with TRUNCATE, no rule, trigger, policy or foreign key action applies.
Status empty_table(const RelationPtr& table, StatementContext& session) {
    for (const ForeignKeyUse& use : referencing_constraints(*table, session.catalog()))
        if (use.table->on_commit != 'd')
            return Error(SqlState::kFeatureNotSupported,
                         "unsupported ON COMMIT and foreign key combination")
                .detail(fmt::format("Table \"{}\" references \"{}\", but they do not have the same "
                                    "ON COMMIT setting.",
                                    use.table->name, table->name));
    const ScopedRoleSwitch owner(table->owner, session);  // index expressions are evaluated
    const std::unique_ptr<ExecContext> context = session.make_exec_context();
    TableWriter writer(table, *context);
    return scan_rows(table, session,
                     [&](const Chunk& rows, const std::string_view* keys) -> Status {
                         for (std::size_t row = 0; row < rows.size; ++row) {
                             TRY(session.transaction().lock_row(keys[row], RowLockMode::kUpdate));
                             TRY(writer.erase(keys[row], rows, row));
                         }
                         return {};
                     });
}

}  // namespace

Result<Oid> open_temporary_schema(SessionContext& session) {
    TRY(require_existing_role(session));
    TRY(check_unrestricted("create temporary table", session));
    const DatabaseDescriptor* database = session.catalog().find_database(session.database_name());
    if (database &&
        !(authority_of(session).on(session.current_role(), *database) & privilege::kTemporary))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to create temporary tables in database \"{}\"",
                     database->name);
    std::string name = session.temporary_schema_name();
    const SchemaDescriptor* known = session.catalog().find_schema(name);
    if (known && session.catalog_state().has_temporary_schema()) {
        session.store().make_private(known->oid);
        return known->oid;
    }
    session.catalog_state().take_temporary_schema();
    if (known) {
        // The schema was left by a session that ended before it could clean up.
        Oid oid = known->oid;
        TRY(drop_temporary_objects(session));
        return oid;
    }
    SchemaDescriptor schema;
    schema.oid = TRY(session.new_oid());
    schema.name = name;
    schema.owner = kBootstrapRole;
    TRY(session.store().claim_name(ObjectClass::kSchema, kInvalidOid, schema.name, schema.oid));
    TRY(session.store().put(schema));
    TRY(session.catalog_changed());
    return schema.oid;
}

Status drop_temporary_objects(StatementContext& session) {
    const SchemaDescriptor* schema = session.catalog().find_schema(session.temporary_schema_name());
    if (!schema) return {};
    DropPlan plan(session);
    plan.add_schema(*schema);
    return plan.execute();
}

Status end_temporary_tables(SessionContext& session) {
    if (!session.catalog_state().has_temporary_schema() || !session.transaction().has_writes())
        return {};
    const SchemaDescriptor* schema = session.catalog().find_schema(session.temporary_schema_name());
    if (!schema) return {};
    std::vector<RelationPtr> dropped, emptied;
    for (const auto& [oid, relation] : session.catalog().relations()) {
        if (relation->schema != schema->oid || relation->on_commit == 'p') continue;
        (relation->on_commit == 'c' ? dropped : emptied).push_back(relation);
    }
    for (const RelationPtr& table : emptied) TRY(empty_table(table, session));
    if (dropped.empty()) return {};
    DropPlan plan(session);
    for (const RelationPtr& table : dropped) plan.add_relation(table);
    return plan.execute();
}

/// Relations that the transaction used are locked, but those that it created may not be.
Result<bool> uses_temporary_objects(SessionContext& session) {
    if (!session.catalog_state().has_temporary_schema()) return false;
    std::uint64_t generation = 0;
    const CatalogPtr before = TRY(session.catalog_state().committed(generation));
    const std::vector<LockName> locks = TRY(session.transaction().held_locks());
    auto is_used = [&](Oid relation) {
        return std::ranges::find(locks, LockTag{LockClass::kRelation, 0, relation},
                                 &LockName::tag) != locks.end();
    };
    for (const CatalogPtr& catalog : {before, session.catalog_state().current()}) {
        const SchemaDescriptor* schema = catalog->find_schema(session.temporary_schema_name());
        for (const auto& [oid, relation] : catalog->relations()) {
            if (schema && relation->schema == schema->oid &&
                (is_used(oid) || !before->relation(oid)))
                return true;
        }
        // For functions and types, only creation and removal are detected.
        const Catalog& other = catalog == before ? session.catalog() : *before;
        bool differs = false;
        catalog->for_each_object([&](const ObjectHead& object) {
            differs |= schema && object.schema == schema->oid && !other.catalog_of(object.oid);
        });
        if (differs) return true;
    }
    return false;
}

}  // namespace aerolith

#include "session/backend/temporary_tables.h"

#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/tables/referencing.h"
#include "executor/rows/table_writer.h"
#include "session/backend/backend.h"

namespace aerolith {
namespace {

/// ON COMMIT DELETE ROWS. As with TRUNCATE, no rule, trigger, policy or foreign key action applies.
Status empty_table(const RelationPtr& table, StatementContext& backend) {
    for (const ForeignKeyUse& use : referencing_constraints(*table, backend.catalog()))
        if (use.table->on_commit != 'd')
            return Error(SqlState::kFeatureNotSupported,
                         "unsupported ON COMMIT and foreign key combination")
                .detail(fmt::format("Table \"{}\" references \"{}\", but they do not have the same "
                                    "ON COMMIT setting.",
                                    use.table->name, table->name));
    const ScopedRoleSwitch owner(table->owner, backend);  // index expressions are evaluated
    const std::unique_ptr<ExecContext> context = backend.make_exec_context();
    TableWriter writer(table, *context);
    return scan_rows(table, backend,
                     [&](const Chunk& rows, const std::string_view* keys) -> Status {
                         for (std::size_t row = 0; row < rows.size; ++row) {
                             TRY(backend.transaction().lock_row(keys[row], RowLockMode::kUpdate));
                             TRY(writer.erase(keys[row], rows, row));
                         }
                         return {};
                     });
}

}  // namespace

Result<Oid> open_temporary_schema(Backend& backend) {
    TRY(require_existing_role(backend));
    TRY(check_unrestricted("create temporary table", backend));
    const DatabaseDescriptor* database = backend.catalog().find_database(backend.database_name());
    if (database &&
        !(authority_of(backend).on(backend.current_role(), *database) & privilege::kTemporary))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to create temporary tables in database \"{}\"",
                     database->name);
    std::string name = backend.temporary_schema_name();
    const SchemaDescriptor* known = backend.catalog().find_schema(name);
    if (known && backend.catalog_state().has_temporary_schema()) return known->oid;
    backend.catalog_state().take_temporary_schema();
    if (known) {
        // The schema was left by a session that ended before it could clean up.
        Oid oid = known->oid;
        TRY(drop_temporary_objects(backend));
        return oid;
    }
    SchemaDescriptor schema;
    schema.oid = TRY(backend.new_oid());
    schema.name = name;
    schema.owner = kBootstrapRole;
    TRY(backend.store().claim_name(ObjectClass::kSchema, kInvalidOid, schema.name, schema.oid));
    TRY(backend.store().put(schema));
    TRY(backend.catalog_changed());
    return schema.oid;
}

Status drop_temporary_objects(Backend& backend) {
    const SchemaDescriptor* schema = backend.catalog().find_schema(backend.temporary_schema_name());
    if (!schema) return {};
    DropPlan plan(backend);
    plan.add_schema(*schema);
    return plan.execute();
}

Status end_temporary_tables(Backend& backend) {
    if (!backend.catalog_state().has_temporary_schema() || !backend.transaction().has_writes())
        return {};
    const SchemaDescriptor* schema = backend.catalog().find_schema(backend.temporary_schema_name());
    if (!schema) return {};
    std::vector<RelationPtr> dropped, emptied;
    for (const auto& [oid, relation] : backend.catalog().relations()) {
        if (relation->schema != schema->oid || relation->on_commit == 'p') continue;
        (relation->on_commit == 'c' ? dropped : emptied).push_back(relation);
    }
    for (const RelationPtr& table : emptied) TRY(empty_table(table, backend));
    if (dropped.empty()) return {};
    DropPlan plan(backend);
    for (const RelationPtr& table : dropped) plan.add_relation(table);
    return plan.execute();
}

/// Relations that the transaction used are locked, but those that it created may not be.
Result<bool> uses_temporary_objects(Backend& backend) {
    if (!backend.catalog_state().has_temporary_schema()) return false;
    std::uint64_t generation = 0;
    const CatalogPtr before = TRY(backend.catalog_state().committed(generation));
    const std::vector<LockName> locks = TRY(backend.transaction().held_locks());
    auto is_used = [&](Oid relation) {
        return std::ranges::find(locks, LockTag{LockClass::kRelation, 0, relation},
                                 &LockName::tag) != locks.end();
    };
    for (const CatalogPtr& catalog : {before, backend.catalog_state().current()}) {
        const SchemaDescriptor* schema = catalog->find_schema(backend.temporary_schema_name());
        for (const auto& [oid, relation] : catalog->relations()) {
            if (schema && relation->schema == schema->oid &&
                (is_used(oid) || !before->relation(oid)))
                return true;
        }
        // For functions and types, only creation and removal are detected.
        const Catalog& other = catalog == before ? backend.catalog() : *before;
        bool differs = false;
        catalog->for_each_object([&](const ObjectHead& object) {
            differs |= schema && object.schema == schema->oid && !other.catalog_of(object.oid);
        });
        if (differs) return true;
    }
    return false;
}

}  // namespace aerolith

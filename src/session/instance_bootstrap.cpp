#include <thread>

#include "catalog/authority.h"
#include "catalog/predefined_roles.h"
#include "ddl/catalog/catalog_store.h"
#include "session/instance_parts.h"
#include "txn/node/cluster_node.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

/// Returns whether `failure` only means that the leader was lost or has changed.
static bool is_failover_error(const Error& failure) {
    return is_leadership_error(failure) || sqlstate_code(failure.state()).starts_with("40");
}

/// The founding node creates the initial catalog, and the other nodes wait for it.
Status Instance::Parts::await_first_catalog() {
    const ClusterNode* cluster = storage->cluster();
    const bool founds = !cluster || cluster->configuration().founder;
    if (const auto known = catalog(kPostgresDatabase); known.ok() && !(*known)->databases().empty())
        return {};
    const auto find_or_create = [&]() -> Result<bool> {
        TRY(storage->await_leader([&] { return options.keep_waiting() && check_member().ok(); }));
        if (!TRY(catalog(kPostgresDatabase))->databases().empty()) return true;
        if (!founds) return false;
        catalogs.begin_change();
        Status made = bootstrap();
        catalogs.end_change();
        TRY(std::move(made));
        return true;
    };
    for (;;) {
        Result<bool> exists = find_or_create();
        TRY(check_member());
        if (exists.ok() && *exists) return {};
        // A node that exited here could take a new cluster's majority with it.
        if (!exists.ok() && !is_failover_error(exists.error())) return exists.take_error();
        if (!options.keep_waiting())
            return Error(SqlState::kCannotConnectNow,
                         "startup was interrupted while waiting for the cluster");
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
}

/// Creates the initial catalog, like PostgreSQL's initdb.
Status Instance::Parts::bootstrap() {
    std::unique_ptr<SessionSlot> slot = storage->transactions().attach_session(0);
    std::unique_ptr<Transaction> transaction = storage->transactions().begin(*slot);
    RoleDescriptor role;
    role.oid = kBootstrapRole;
    role.name = "postgres";
    role.password = TRY(options.first_password());
    role.superuser = role.create_role = role.create_database = role.can_login = role.replication =
        role.bypass_row_security = true;
    CatalogStore shared(*transaction, kInvalidOid);
    TRY(shared.put(role));
    TRY(shared.claim_name(ObjectClass::kRole, kInvalidOid, role.name, role.oid));
    std::vector roles(std::begin(kPredefinedRoles), std::end(kPredefinedRoles));
    roles.emplace_back(kMaintainRole, "pg_maintain");
    roles.emplace_back(kCreateSubscriptionRole, "pg_create_subscription");
    // Dumps of PostgreSQL 16 to 18 grant these. They apply to features that do not exist here.
    roles.insert(roles.end(),
                 {{4550, "pg_use_reserved_connections"}, {6392, "pg_signal_autovacuum_worker"}});
    for (const auto& [oid, name] : roles) {
        RoleDescriptor predefined;
        predefined.oid = oid;
        predefined.name = name;
        if (oid == kMonitorRole)
            predefined.member_of = {{kReadAllSettingsRole, kBootstrapRole},
                                    {kReadAllStatsRole, kBootstrapRole},
                                    {kStatScanTablesRole, kBootstrapRole}};
        TRY(shared.put(predefined));
        TRY(shared.claim_name(ObjectClass::kRole, kInvalidOid, predefined.name, oid));
    }
    for (auto [oid, name, comment] :
         {std::tuple(kTemplate1Database, "template1", "default template for new databases"),
          std::tuple(kTemplate0Database, "template0", "unmodifiable empty database"),
          std::tuple(kPostgresDatabase, "postgres",
                     "default administrative connection database")}) {
        DatabaseDescriptor database;
        database.oid = oid;
        database.name = name;
        database.owner = kBootstrapRole;
        database.is_template = oid != kPostgresDatabase;
        database.allow_connections = oid != kTemplate0Database;
        database.comment = comment;
        if (database.is_template) {
            database.acl =
                Acl{{kInvalidOid, kBootstrapRole, privilege::kConnect, 0},
                    {kBootstrapRole, kBootstrapRole, all_privileges(AclKind::kDatabase), 0}};
        }
        TRY(shared.put(database));
        TRY(shared.claim_name(ObjectClass::kDatabase, kInvalidOid, database.name, oid));
        CatalogStore store(*transaction, oid);
        for (auto [schema_oid, schema_name] :
             {std::pair(kPgCatalogSchema, "pg_catalog"), std::pair(kPublicSchema, "public"),
              std::pair(kInformationSchema, "information_schema"),
              std::pair(kAerolithSchema, "aerolith")}) {
            SchemaDescriptor schema;
            schema.oid = schema_oid;
            schema.name = schema_name;
            set_initial_privileges(schema);
            TRY(store.put(schema));
            TRY(store.claim_name(ObjectClass::kSchema, kInvalidOid, schema.name, schema_oid));
        }
    }
    return transaction->commit();
}

}  // namespace aerolith

#include "server/migrate/migration.h"

#include <algorithm>
#include <array>
#include <cstdio>

#include "runtime/random.h"

namespace aerolith::migrate {

namespace {

constexpr int kMinSourceVersion = 14;
constexpr const char* kAdvisoryLockKey = "30796665483523173";
constexpr std::array kPhaseNames{"none", "copying", "following", "closing", "switched", "aborting"};

Status read_state(Migration& migration) {
    // The owner of the database could otherwise plant a state, or a view that runs code.
    if (!TRY(migration.target.exists(R"(
            SELECT FROM pg_namespace n JOIN pg_roles r ON r.oid = nspowner
            WHERE nspname = 'aerolith_migration' AND rolsuper)")))
        return {};
    for (const auto& row :
         TRY(migration.target.query("SELECT name, source, phase FROM aerolith_migration.state"))) {
        if (row[1] != migration.source_id)
            return error(SqlState::kObjectInUse,
                         "database \"{}\" is the target of a migration from another source",
                         migration.to.at("dbname"));
        const auto phase = std::find(kPhaseNames.begin(), kPhaseNames.end(), row[2]);
        if (phase == kPhaseNames.end())
            return error(SqlState::kDataCorrupted, "unknown migration phase \"{}\"", row[2]);
        migration.name = row[0];
        migration.phase = static_cast<Phase>(phase - kPhaseNames.begin());
    }
    return {};
}

}  // namespace

Result<Migration> Migration::open(const MigrationOptions& options) {
    Migration migration;
    migration.options = options;
    migration.name = fmt::format("aerolith_migrate_{:016x}", system_random().next());
    migration.from = TRY(parse_endpoint(options.from, "--from"));
    migration.to = TRY(parse_endpoint(options.to, "--to"));
    const std::string database = migration.from["dbname"];
    if (database.empty())
        return Error(SqlState::kInvalidParameterValue, "--from does not name a database");
    migration.to.emplace("dbname", database);

    TRY(migration.connect_source_server());
    if (migration.source_server.server_version() < kMinSourceVersion * 10000)
        return error(SqlState::kFeatureNotSupported,
                     "a live migration needs PostgreSQL {} or later", kMinSourceVersion)
            .hint("Use pg_dump for older versions.");
    migration.source_id =
        TRY(migration.source_server.value("SELECT system_identifier || '/' || oid FROM "
                                          "pg_control_system(), pg_database WHERE datname = $1",
                                          {database}));
    if (migration.source_id.empty())
        return error(SqlState::kInvalidCatalogName, "source: database \"{}\" does not exist",
                     database);

    Connection server = TRY(migration.connect_target_server());
    if (TRY(server.value("SHOW is_superuser")) != "on")
        return Error(SqlState::kInsufficientPrivilege, "the role of --to must be a superuser");
    if (TRY(server.exists("SELECT FROM pg_database WHERE datname = $1",
                          {migration.to.at("dbname")})))
        TRY(migration.connect_target());
    return migration;
}

Status Migration::connect_source_server() {
    const char* database = from.at("dbname") == "postgres" ? "template1" : "postgres";
    source_server = TRY(Connection::open(with_database(from, database), "source"));
    return {};
}

Result<Connection> Migration::connect_target_server() const {
    return Connection::open(with_database(to, "postgres"), "target");
}

Status Migration::connect_target() {
    target = TRY(Connection::open(to, "target"));
    // Triggers and foreign keys have already acted at the source.
    TRY(target.query("SET session_replication_role = replica"));
    // The session of a killed run keeps the lock until its last statement, possibly a COMMIT, has ended.
    if (TRY(target.value("SELECT pg_try_advisory_lock($1::int8)", {kAdvisoryLockKey})) != "t") {
        print_line("Waiting for another `aerolith migrate` on this database to end");
        TRY(target.query("SELECT pg_advisory_lock($1::int8)", {kAdvisoryLockKey}));
    }
    return read_state(*this);
}

Status Migration::release_lock() {
    TRY(target.query("SELECT pg_advisory_unlock_all()"));
    return {};
}

std::string Migration::state_script() const {
    return fmt::format(R"(
        CREATE SCHEMA aerolith_migration;
        CREATE TABLE aerolith_migration.state (name text PRIMARY KEY, source text, phase text, objects jsonb);
        INSERT INTO aerolith_migration.state VALUES ('{}', '{}', 'copying');
    )",
                       name, source_id);
}

Status Migration::set_phase(Phase next) {
    TRY(target.query("UPDATE aerolith_migration.state SET phase = $1",
                     {kPhaseNames[static_cast<std::size_t>(next)]}));
    phase = next;
    return {};
}

Status Migration::drop_state() {
    TRY(target.query("DROP TABLE aerolith_migration.state; DROP SCHEMA aerolith_migration"));
    phase = Phase::kNone;
    return {};
}

void print_line(const std::string& line) {
    std::puts(line.c_str());
    std::fflush(stdout);
}

}  // namespace aerolith::migrate

#include "server/migrate/cutover.h"

#include "server/migrate/final_copy.h"
#include "server/migrate/schema_changes.h"
#include "server/migrate/subscription.h"
#include "server/migrate/waiting.h"
#include "server/report.h"

namespace aerolith::migrate {

namespace {

Status allow_connections(Migration& migration, bool allowed) {
    const std::string database =
        TRY(migration.source_server.value("SELECT quote_ident($1)", {migration.from.at("dbname")}));
    TRY(migration.source_server.query(
        fmt::format("ALTER DATABASE {} ALLOW_CONNECTIONS {}", database, allowed)));
    return {};
}

/// Ends all other sessions of the closed source, except autovacuum and the consumers of replication slots.
Status end_sessions(Migration& migration) {
    // A session that was admitted just before the database closed is not in pg_stat_activity yet, but holds a lock on
    // the database until it is. Later attempts to connect take that lock too, and must not prolong the wait.
    const std::string lockers = R"(
        FROM pg_locks JOIN pg_database d ON classid = d.tableoid AND objid = d.oid
        WHERE locktype = 'object' AND datname = current_database())";
    const std::string starting =
        TRY(migration.source.value("SELECT coalesce(array_agg(pid), '{}')" + lockers));
    return poll_until(
        "the sessions of the source to end", migration.deadline(), [&]() -> Result<bool> {
            const bool any_starting = TRY(
                migration.source.exists("SELECT" + lockers + " AND pid = ANY ($1)", {starting}));
            const bool any_running = TRY(migration.source.exists(R"(
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid() AND usesysid IS NOT NULL
                AND NOT EXISTS (SELECT FROM pg_replication_slots JOIN pg_stat_replication r ON r.pid = active_pid
                                WHERE active_pid = pg_stat_activity.pid))"));
            return !any_starting && !any_running;
        });
}

Status check_no_prepared_transactions(Connection& source) {
    const std::string name = TRY(source.value(
        "SELECT quote_literal(gid) FROM pg_prepared_xacts WHERE database = current_database()"));
    if (name.empty()) return {};
    return error(SqlState::kObjectInUse,
                 "cannot cut over while the source has the prepared transaction {}", name)
        .hint("End it with COMMIT PREPARED or ROLLBACK PREPARED, and run the command again.");
}

/// Does all the work of a cutover except for the target's COMMIT.
Status prepare_switch(Migration& migration) {
    print_line("Closing the source");
    // A session can override default_transaction_read_only, and a superuser ignores CONNECTION LIMIT.
    TRY(allow_connections(migration, false));
    // Not earlier: an abandoned ALTER DATABASE could take effect after the source was reopened.
    catch_interrupts();
    TRY(end_sessions(migration));
    TRY(check_no_prepared_transactions(migration.source));
    TRY(check_schema_unchanged(migration));
    TRY(catch_up(migration, migration.deadline()));
    print_line("Copying sequences and the remaining data");
    TRY(migration.target.query("BEGIN"));
    TRY(migration.set_phase(Phase::kSwitched));
    TRY(copy_unstreamed_data(migration));
    if (TRY(migration.source.exists(
            "SELECT FROM pg_database WHERE datname = current_database() AND datallowconn")))
        return Error(SqlState::kObjectInUse, "the source was reopened during the cutover");
    return {};
}

}  // namespace

Status reopen_source(Migration& migration) {
    TRY(migration.connect_source_server());
    TRY(allow_connections(migration, true));
    print_line("The last cutover did not finish. The source accepts connections.");
    return {};
}

Status cut_over(Migration& migration) {
    TRY(migration.set_phase(Phase::kClosing));
    const std::int64_t began = system_clock().monotonic_nanos();
    if (Status prepared = prepare_switch(migration); !prepared.ok()) {
        if (Status reopened = reopen_source(migration); !reopened.ok())
            report_failure(reopened.take_error().hint(
                "The source may still be closed. Run the command again."));
        return prepared;
    }
    if (auto committed = migration.target.query("COMMIT"); !committed.ok())
        return committed.take_error().hint(
            "The source stays closed, because the cutover may have committed. Run the command "
            "again.");
    print_line(fmt::format("Switched after {} ms. Applications can use the target now.",
                           (system_clock().monotonic_nanos() - began) / 1'000'000));
    return {};
}

}  // namespace aerolith::migrate

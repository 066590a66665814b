#include "server/migrate/subscription.h"

#include "server/migrate/relations.h"
#include "server/migrate/waiting.h"

namespace aerolith::migrate {

namespace {

Result<bool> has_subscription(Migration& migration) {
    return migration.target.exists("SELECT FROM pg_subscription WHERE subname = $1",
                                   {migration.name});
}

/// Lists the tables one by one: FOR ALL TABLES would break updates of tables without a replica identity.
Status publish_tables(Migration& migration) {
    Connection& source = migration.source;
    std::string tables;
    for (const SourceRelation& table : TRY(list_relations(source, "r")))
        if (table.is_streamed()) tables += (tables.empty() ? "ONLY " : ", ONLY ") + table.name;
    if (!TRY(source.exists("SELECT FROM pg_publication WHERE pubname = $1", {migration.name})))
        TRY(source.query("CREATE PUBLICATION " + migration.name));
    // SET TABLE does not accept an empty list.
    const char* action = tables.empty() ? "DROP" : "SET";
    if (tables.empty())
        tables = TRY(source.value(R"(
            SELECT string_agg(format('ONLY %I.%I', schemaname, tablename), ', ')
            FROM pg_publication_tables WHERE pubname = $1)",
                                  {migration.name}));
    if (!tables.empty())
        TRY(source.query(
            fmt::format("ALTER PUBLICATION {} {} TABLE {}", migration.name, action, tables)));
    return {};
}

/// Drops the slot after ending the session that uses it. The slots of the initial copy are temporary.
Status drop_slot(Migration& migration) {
    return poll_until(
        "the replication slot to be released", migration.deadline(), [&]() -> Result<bool> {
            Result<bool> found = migration.source_server.exists(R"(
            SELECT CASE WHEN active THEN pg_terminate_backend(active_pid)::text
                        ELSE pg_drop_replication_slot(slot_name)::text END
            FROM pg_replication_slots WHERE slot_name = $1)",
                                                                {migration.name});
            if (found.ok()) return !*found;
            const SqlState state = found.error().state();
            if (state == SqlState::kObjectInUse || state == SqlState::kUndefinedObject)
                return false;
            return found;
        });
}

}  // namespace

Status subscribe(Migration& migration) {
    TRY(publish_tables(migration));
    if (TRY(has_subscription(migration))) {
        TRY(migration.target.query(
            fmt::format("ALTER SUBSCRIPTION {} REFRESH PUBLICATION", migration.name)));
        return {};
    }
    // An interrupted CREATE SUBSCRIPTION can leave its slot behind.
    TRY(drop_slot(migration));
    print_line(fmt::format(
        "Creating subscription {}; this waits for the source's open transactions", migration.name));
    const std::string source =
        TRY(migration.target.literal(connection_string(migration.source.resolved_endpoint())));
    TRY(migration.target.query(fmt::format("CREATE SUBSCRIPTION {0} CONNECTION {1} PUBLICATION {0}",
                                           migration.name, source)));
    return {};
}

Status clean_up(Migration& migration) {
    print_line("Removing the subscription, the slot and the publication");
    if (TRY(has_subscription(migration))) {
        // Without a slot, DROP SUBSCRIPTION succeeds even if the source is closed.
        for (const char* action : {"DISABLE", "SET (slot_name = NONE)"})
            TRY(migration.target.query(
                fmt::format("ALTER SUBSCRIPTION {} {}", migration.name, action)));
        TRY(migration.target.query("DROP SUBSCRIPTION " + migration.name));
    }
    TRY(drop_slot(migration));
    if (migration.source.is_open())
        TRY(migration.source.query("DROP PUBLICATION IF EXISTS " + migration.name));
    else
        print_line(
            fmt::format("  note: publication {} may remain in the closed source; it retains no WAL",
                        migration.name));
    return migration.drop_state();
}

Result<std::string> mark_position(Migration& migration) {
    // Committing a message also flushes earlier asynchronous commits, which pg_current_wal_lsn() would miss.
    return migration.source_server.value(
        "SELECT pg_logical_emit_message(true, 'aerolith_migrate', '')");
}

Result<std::uint64_t> lag_behind(Migration& migration, const std::string& position) {
    const std::string bytes = TRY(migration.source_server.value(R"(
        SELECT greatest($2::pg_lsn - confirmed_flush_lsn, 0) FROM pg_replication_slots
        WHERE slot_name = $1 AND wal_status <> 'lost' AND confirmed_flush_lsn IS NOT NULL)",
                                                                {migration.name, position}));
    if (bytes.empty())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "replication slot \"{}\" of the source was dropped or invalidated",
                     migration.name)
            .hint("Run the command with --abort, drop the target database, and start again.");
    return std::stoull(bytes);
}

Status catch_up(Migration& migration, Deadline deadline) {
    const std::string position = TRY(mark_position(migration));
    return poll_until("the target to catch up", deadline,
                      [&]() -> Result<bool> { return TRY(lag_behind(migration, position)) == 0; });
}

}  // namespace aerolith::migrate

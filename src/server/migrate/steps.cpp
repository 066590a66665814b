#include "server/migrate/steps.h"

#include "server/migrate/checksums.h"
#include "server/migrate/cutover.h"
#include "server/migrate/preflight.h"
#include "server/migrate/progress.h"
#include "server/migrate/schema_changes.h"
#include "server/migrate/schema_copy.h"
#include "server/migrate/subscription.h"

namespace aerolith::migrate {

namespace {

Status check_source_open(Migration& migration) {
    const std::string& database = migration.from.at("dbname");
    if (TRY(migration.source_server.exists(
            "SELECT FROM pg_database WHERE datname = $1 AND NOT datallowconn", {database})))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "source database \"{}\" does not accept connections", database)
            .hint(migration.phase == Phase::kNone
                      ? "A completed cutover leaves the source closed."
                      : "Run the command with --cutover to finish an interrupted cutover.");
    return {};
}

Status connect_source(Migration& migration) {
    TRY(check_source_open(migration));
    migration.source = TRY(Connection::open(migration.from, "source"));
    return {};
}

Status check_before_cutover(Migration& migration) {
    print_line("Checking the size of the cutover");
    Findings findings(migration.options);
    // Another migration could not be aborted while the source is closed, and might reopen the source.
    for (const auto& row : TRY(migration.source.query(R"(
            SELECT slot_name FROM pg_replication_slots WHERE database = current_database()
                AND starts_with(slot_name, 'aerolith_migrate_') AND NOT temporary AND slot_name <> $1)",
                                                      {migration.name})))
        findings.problem(fmt::format(
            "slot {} belongs to a migration to another target: run --abort with that target, or "
            "drop the slot if the target is lost",
            row[0]));
    TRY(check_cutover_size(migration, findings));
    return findings.verdict();
}

Status check_only(Migration& migration) {
    TRY(connect_source(migration));
    if (migration.phase == Phase::kNone) {
        TRY(check_migration(migration));
    } else {
        TRY(check_schema_unchanged(migration));
        TRY(check_before_cutover(migration));
    }
    print_line("The checks passed. Nothing was changed.");
    return {};
}

Status finish_cutover(Migration& migration) {
    if (migration.options.abort || migration.options.verify)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot {} the migration after its cutover",
                     migration.options.abort ? "abort" : "verify")
            .hint("Run the command with --cutover to finish the cleanup.");
    if (TRY(migration.source_server.exists(
            "SELECT FROM pg_database WHERE datname = $1 AND datallowconn",
            {migration.from.at("dbname")})))
        return Error(SqlState::kObjectInUse, "the source was reopened after the cutover")
            .detail("The target may lack changes that were made at the source since then.")
            .hint(
                "Transfer any such changes, close the source with ALTER DATABASE ... "
                "ALLOW_CONNECTIONS false, and run the command again.");
    TRY(clean_up(migration));
    print_line("The migration is complete. The source database stays closed.");
    return {};
}

Status abort_migration(Migration& migration) {
    if (!migration.options.abort)
        return Error(SqlState::kObjectNotInPrerequisiteState, "the migration is partly aborted")
            .hint("Run the command with --abort.");
    TRY(migration.set_phase(Phase::kAborting));
    TRY(clean_up(migration));
    print_line("The migration is aborted. The target keeps its roles and its incomplete database.");
    return {};
}

Status fail_without_migration(Migration& migration) {
    TRY(check_source_open(migration));
    const std::string slots = TRY(migration.source_server.value(R"(
        SELECT 'The source has slots of migrations to other targets: ' || string_agg(slot_name, ', ')
        FROM pg_replication_slots WHERE database = $1 AND starts_with(slot_name, 'aerolith_migrate_'))",
                                                                {migration.from.at("dbname")}));
    return error(SqlState::kUndefinedObject, "no migration into database \"{}\" is in progress",
                 migration.to.at("dbname"))
        .detail(slots)
        .hint("Check --to. To start a migration, run the command without an action.");
}

/// Records the source's current schema, and returns to kCopying so that new tables are subscribed to.
Status accept_schema(Migration& migration) {
    const std::string fingerprint = TRY(schema_fingerprint(migration.source));
    for (const char* kind : {"r", "S"})
        for (const SourceRelation& relation : TRY(list_relations(migration.source, kind)))
            TRY(migration.target.query(
                fmt::format("SELECT {} FROM {} LIMIT 0", relation.columns, relation.name)));
    TRY(migration.set_phase(Phase::kCopying));
    const std::string store = TRY(fingerprint_script(migration.target, fingerprint));
    TRY(migration.target.query(store));
    return {};
}

/// Advances the migration to kFollowing, with a small lag.
Status synchronize(Migration& migration) {
    if (migration.phase == Phase::kNone) {
        const CheckedSchema schema = TRY(check_migration(migration));
        TRY(copy_schema(migration, schema));
    } else if (migration.options.accept_schema) {
        TRY(accept_schema(migration));
    }
    TRY(check_schema_unchanged(migration));
    if (migration.phase == Phase::kCopying) {
        TRY(subscribe(migration));
        TRY(await_initial_copy(migration));
        print_line("Collecting statistics");
        TRY(migration.target.query("ANALYZE"));
        TRY(migration.set_phase(Phase::kFollowing));
    }
    return await_small_lag(migration);
}

}  // namespace

Status run_migration(const MigrationOptions& options) {
    Migration migration = TRY(Migration::open(options));
    if (options.check) return check_only(migration);
    // With a wrong --to, these actions must neither start a second migration nor close the source.
    if (migration.phase == Phase::kNone &&
        (options.abort || options.verify || options.cutover || options.accept_schema))
        return fail_without_migration(migration);
    if (migration.phase == Phase::kSwitched) return finish_cutover(migration);
    if (migration.phase == Phase::kClosing) {
        TRY(reopen_source(migration));
        TRY(migration.set_phase(Phase::kFollowing));
    }
    TRY(connect_source(migration));
    if (options.abort || migration.phase == Phase::kAborting) return abort_migration(migration);

    TRY(synchronize(migration));
    if (options.verify) return verify_streamed_tables(migration);
    if (options.follow) {
        TRY(migration.release_lock());
        return follow_changes(migration);
    }
    if (!options.cutover && !options.all_steps) {
        print_line(
            "The target keeps following the source. Finish with --cutover, or with --abort.");
        return {};
    }
    TRY(check_before_cutover(migration));
    if (!options.skip_verify) {
        TRY(verify_streamed_tables(migration));
        TRY(await_small_lag(migration));
    }
    TRY(cut_over(migration));
    return finish_cutover(migration);
}

}  // namespace aerolith::migrate

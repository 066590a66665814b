#include "server/migrate/checksums.h"

#include "server/migrate/subscription.h"
#include "server/migrate/waiting.h"

namespace aerolith::migrate {

namespace {

/// Limits the wait for a table's lock, and then the wait for the target. It exceeds the default deadlock_timeout, after
/// which autovacuum gives up its lock.
constexpr std::chrono::milliseconds kMaxWritePause(2000);

/// Begins a transaction on each side such that both snapshots contain the same changes of `table`.
Status begin_matching_snapshots(Migration& migration, const SourceRelation& table) {
    // The first lock keeps TRUNCATE out until the end. The idle timeout releases the writers if this process hangs.
    TRY(migration.source.query(fmt::format(R"(
        BEGIN ISOLATION LEVEL REPEATABLE READ;
        SET LOCAL lock_timeout = {1};
        LOCK ONLY {0} IN ACCESS SHARE MODE;
        SAVEPOINT pause;
        SET LOCAL idle_in_transaction_session_timeout = '30s';
        LOCK ONLY {0} IN SHARE MODE;
        SELECT 1)",
                                           table.name, kMaxWritePause.count())));
    TRY(catch_up(migration, Deadline::after(kMaxWritePause)));
    TRY(migration.target.query("BEGIN ISOLATION LEVEL REPEATABLE READ"));
    TRY(migration.target.query(fmt::format("SELECT FROM ONLY {} LIMIT 1", table.name)));
    TRY(migration.source.query("ROLLBACK TO pause"));
    return {};
}

Result<bool> compare_live_table(Migration& migration, const SourceRelation& table) {
    TRY(poll_until(
        "a pause in the writes to " + table.name, migration.deadline(), [&]() -> Result<bool> {
            Status begun = begin_matching_snapshots(migration, table);
            if (begun.ok()) return true;
            const SqlState state = begun.error().state();
            if (state != SqlState::kLockNotAvailable && state != SqlState::kDeadlockDetected)
                return begun.take_error();
            TRY(migration.source.query("ROLLBACK"));
            TRY(migration.target.query("ROLLBACK"));
            TRY(catch_up(migration, migration.deadline()));
            return false;
        }));
    const bool is_equal = TRY(compare_table(migration, table));
    TRY(migration.target.query("ROLLBACK"));
    TRY(migration.source.query("ROLLBACK"));
    return is_equal;
}

}  // namespace

Result<bool> compare_table(Migration& migration, const SourceRelation& table) {
    // A sum needs no sort, and unlike XOR it does not cancel out duplicate rows.
    const std::string query = fmt::format(R"(
        SELECT count(*), sum(('x' || left(md5(convert_to(ROW({})::text, 'UTF8')), 16))::bit(64)::int8)
        FROM ONLY {} {})",
                                          table.columns, table.name, table.filter);
    TRY(migration.source.send(query));
    const auto target = TRY(migration.target.query(query));
    const auto source = TRY(migration.source.receive());
    if (source == target) return true;
    print_line(fmt::format("  table {} differs (rows at the source: {}, at the target: {})",
                           table.name, source[0][0], target[0][0]));
    return false;
}

Status verify_streamed_tables(Migration& migration) {
    print_line("Comparing checksums");
    int compared = 0, different = 0;
    for (const SourceRelation& table : TRY(list_relations(migration.source, "r"))) {
        if (!table.is_streamed()) continue;
        ++compared;
        if (!TRY(compare_live_table(migration, table))) ++different;
    }
    if (different > 0)
        return error(SqlState::kDataCorrupted, "the checksums of {} of {} tables differ", different,
                     compared)
            .hint(
                "Correct the rows on the target, or run the command with --abort and start again.");
    print_line(fmt::format("  {0} of {0} streamed tables are equal", compared));
    return {};
}

}  // namespace aerolith::migrate

#include "server/migrate/progress.h"

#include <unistd.h>

#include <cstdio>

#include "server/migrate/relations.h"
#include "server/migrate/schema_changes.h"
#include "server/migrate/subscription.h"
#include "server/migrate/waiting.h"

namespace aerolith::migrate {

namespace {

constexpr std::chrono::seconds kHealthInterval(3), kLogInterval(10), kSmallLag(2);
constexpr int kMaxErrorsWithoutProgress = 5;
constexpr std::size_t kBarWidth = 30;

/// Displays a status line, and periodically checks that waiting longer can succeed. On a terminal the line is redrawn;
/// otherwise it is printed at intervals.
class ProgressMonitor {
  public:
    explicit ProgressMonitor(Migration& migration) : migration_(migration) {}
    ProgressMonitor(const ProgressMonitor&) = delete;
    ~ProgressMonitor() {
        if (!pending_.empty()) print_line(is_terminal_ ? "" : pending_);
    }

    /// Shows `line`. `milestone` is any number that changes when the subscription has made durable progress.
    Status update(std::string line, std::uint64_t milestone) {
        pending_ = std::move(line);
        if (is_terminal_) {
            std::printf("\r%s\033[K", pending_.c_str());
            std::fflush(stdout);
        } else if (next_line_.passed()) {
            print_line(std::exchange(pending_, ""));
            next_line_ = Deadline::after(kLogInterval);
        }
        if (std::exchange(milestone_, milestone) != milestone) errors_at_milestone_ = -1;
        if (!next_check_.passed()) return {};
        TRY(check_schema_unchanged(migration_));
        TRY(lag_behind(migration_, "0/0"));
        next_check_ = Deadline::after(kHealthInterval);
        return check_subscription();
    }

  private:
    Status check_subscription() {
        const std::string count = TRY(migration_.target.value(R"(
            SELECT coalesce(apply_error_count + sync_error_count, 0)
            FROM pg_subscription s LEFT JOIN pg_stat_subscription_stats ON subid = s.oid
            WHERE s.subname = $1 AND subenabled)",
                                                              {migration_.name}));
        if (count.empty())
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "subscription \"{}\" of the target was disabled or dropped",
                         migration_.name)
                .hint("Enable it with ALTER SUBSCRIPTION, or run the command with --abort.");
        const long errors = std::stol(count);
        if (errors_at_milestone_ < 0) errors_at_milestone_ = errors;
        if (errors - errors_at_milestone_ < kMaxErrorsWithoutProgress) return {};
        const std::string cause = TRY(migration_.target.value(
            "SELECT last_error FROM aerolith.subscriptions WHERE subname = $1", {migration_.name}));
        if (cause.empty()) return {};
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "subscription \"{}\" of the target keeps failing", migration_.name)
            .detail(cause)
            .hint("Correct the cause, and run the command again.");
    }

    Migration& migration_;
    const bool is_terminal_ = isatty(STDOUT_FILENO) != 0;
    std::string pending_;
    Deadline next_line_{0};
    Deadline next_check_ = Deadline::after(kHealthInterval);
    std::uint64_t milestone_ = 0;
    long errors_at_milestone_ = -1;
};

/// Estimates the copied fraction of `tables` by size. `waiting` has the names of the tables that are not ready.
Result<double> copied_fraction(Connection& source, const std::vector<SourceRelation>& tables,
                               const std::vector<Connection::Row>& waiting) {
    std::map<std::string, double> fractions;
    for (const auto& row : waiting) fractions[row[0]] = 0;
    for (const auto& row : TRY(source.query(R"(
            SELECT relid::regclass, least(0.99, CASE WHEN reltuples > 0 THEN tuples_processed / reltuples
                                                     ELSE bytes_processed / (pg_table_size(relid) + 1.0) END)
            FROM pg_stat_progress_copy JOIN pg_class c ON c.oid = relid
            WHERE datname = current_database() AND command = 'COPY TO')")))
        if (fractions.contains(row[0])) fractions[row[0]] = std::stod(row[1]);
    double total = 0, copied = 0;
    for (const SourceRelation& table : tables) {
        const auto weight = static_cast<double>(table.bytes + 1);
        total += weight;
        copied += weight * (fractions.contains(table.name) ? fractions[table.name] : 1);
    }
    return tables.empty() ? 1 : copied / total;
}

/// Shows the lag until the target has reached `position`.
Status await_position(Migration& migration, const std::string& position, ProgressMonitor& monitor) {
    return poll_until("the target to catch up", Deadline::never(), [&]() -> Result<bool> {
        const std::uint64_t lag = TRY(lag_behind(migration, position));
        TRY(monitor.update(fmt::format("  {} of WAL to apply", format_size(lag)), lag));
        return lag == 0;
    });
}

}  // namespace

Status await_initial_copy(Migration& migration) {
    std::vector<SourceRelation> tables = TRY(list_relations(migration.source, "r"));
    std::erase_if(tables, [](const SourceRelation& table) { return !table.is_streamed(); });
    std::uint64_t bytes = 0;
    for (const SourceRelation& table : tables) bytes += table.bytes;
    print_line(fmt::format("Copying the tables ({})", format_size(bytes)));
    ProgressMonitor monitor(migration);
    double fraction = 0;
    return poll_until("the initial copy", Deadline::never(), [&]() -> Result<bool> {
        const auto waiting = TRY(migration.target.query(R"(
            SELECT srrelid::regclass FROM pg_subscription_rel JOIN pg_subscription s ON s.oid = srsubid
            WHERE subname = $1 AND srsubstate NOT IN ('s', 'r'))",
                                                        {migration.name}));
        fraction = std::max(fraction, TRY(copied_fraction(migration.source, tables, waiting)));
        const std::string bar(static_cast<std::size_t>(fraction * kBarWidth), '#');
        TRY(monitor.update(
            fmt::format("  [{:.<{}}] {:3}%  {} of {} tables", bar, kBarWidth,
                        static_cast<int>(fraction * 100),
                        tables.size() - std::min(waiting.size(), tables.size()), tables.size()),
            waiting.size()));
        return waiting.empty();
    });
}

Status await_small_lag(Migration& migration) {
    print_line("Catching up");
    ProgressMonitor monitor(migration);
    // Each round applies the changes that were made during the previous one.
    for (;;) {
        const std::string position = TRY(mark_position(migration));
        const Deadline soon = Deadline::after(kSmallLag);
        TRY(await_position(migration, position, monitor));
        if (!soon.passed()) return {};
    }
}

Status follow_changes(Migration& migration) {
    print_line("Following changes; Ctrl-C ends this display, but not the replication");
    ProgressMonitor monitor(migration);
    return poll_until("a failure", Deadline::never(), [&]() -> Result<bool> {
        const std::string position =
            TRY(migration.source_server.value("SELECT pg_current_wal_flush_lsn()"));
        TRY(await_position(migration, position, monitor));
        return false;
    });
}

}  // namespace aerolith::migrate

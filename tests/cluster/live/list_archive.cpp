#include "cluster/live/list_archive.h"

#include <fmt/chrono.h>

#include "cluster/live/list_table.h"
#include "cluster/live/recorder.h"
#include "harness/cluster_queries.h"

namespace aerolith::testing {
namespace {

constexpr int kBackups = 4, kRestorePoints = 12;
/// Bounds the distance of a commit timestamp from the clock, in nanoseconds. A new oracle starts ahead of the clock.
constexpr history::Instant kMaxTimestampOffset = 1'000'000'000;

}  // namespace

std::vector<std::string> ListArchive::server_options(int seconds) const {
    return {"-c", "aerolith.backup_to=" + location(),
            "-c", "aerolith.archive_interval=2s",
            "-c", fmt::format("aerolith.backup_interval={}s", seconds / kBackups),
            "-c", "aerolith.backup_keep=100"};
}

void ListArchive::start(Cluster& cluster) {
    retry(cluster, 1, fmt::format("VERIFY BACKUP IN '{}'", location()));
    first_backup_ = scalar(cluster, 1, fmt::format("SHOW BACKUPS IN '{}'", location()));
    started_ = now();
    started_wall_ = std::chrono::system_clock::now();
}

std::string ListArchive::until(history::Instant instant) const {
    using namespace std::chrono;
    const auto wall = floor<milliseconds>(started_wall_ + nanoseconds(instant - started_));
    return fmt::format("until = '{:%F %T}.{:03}+00'", fmt::gmtime(system_clock::to_time_t(wall)),
                       wall.time_since_epoch().count() % 1000);
}

std::map<history::Key, history::List> ListArchive::restore(const std::string& options) const {
    const auto server = start_server({.binary = binary_});
    const auto connection = Connection::open(server->conninfo());
    expect(connection != nullptr, "could not connect to the server for the restore");
    const std::string statement =
        fmt::format("RESTORE CLUSTER FROM '{}' WITH ({})", location(), options);
    const Answer answer = connection->execute(statement);
    expect(answer.ok(), statement + ": " + answer.summary());
    return read_all_lists(server->conninfo());
}

void ListArchive::restore_into(history::History& seen, Cluster& cluster, int node) const {
    const history::Instant end = now() + kMaxTimestampOffset;
    // The archive advances only with commits.
    wait_until([&] { return now() > end + kMaxTimestampOffset; }, "the clock does not advance");
    retry(cluster, node, "CREATE TABLE IF NOT EXISTS end_of_run ()");
    retry(cluster, node, fmt::format("VERIFY BACKUP IN '{}' WITH ({})", location(), until(end)));
    for (const std::string& options :
         {until(end), fmt::format("backup = '{}', {}", first_backup_, until(end))}) {
        expect(restore(options) == seen.final_lists, "the restored lists differ: " + options);
        fmt::print("the restore with {} equals the final lists\n", options);
    }

    for (int point = 1; point <= kRestorePoints; ++point) {
        const history::Instant at = started_ + (end - started_) / (kRestorePoints + 1) * point;
        history::Transaction read{.isolation = history::Isolation::kRepeatableRead,
                                  .outcome = history::Outcome::kCommitted,
                                  .begun = at - kMaxTimestampOffset,
                                  .ended = at + kMaxTimestampOffset,
                                  .client = "restore with " + until(at)};
        auto lists = restore(until(at));
        for (const auto& [key, list] : seen.final_lists) lists.try_emplace(key);
        for (auto& [key, list] : lists)
            read.operations.push_back(
                {history::Operation::Kind::kRead, key, 0, std::move(list), read.begun});
        seen.transactions.push_back(std::move(read));
    }
    fmt::print("{} earlier times are restored, and added to the history\n", kRestorePoints);
}

}  // namespace aerolith::testing

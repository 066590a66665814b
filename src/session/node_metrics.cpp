#include "session/node_metrics.h"

#include <filesystem>

#include "backup/backup.h"
#include "common/process_memory.h"
#include "jobs/job_table.h"
#include "runtime/io_counts.h"
#include "runtime/jobs.h"
#include "runtime/trace.h"
#include "session/instance_parts.h"
#include "txn/cluster_node.h"
#include "common/fast_paths.h"
#include "txn/disk_space_guard.h"

namespace aerolith {

namespace {

class MetricList {
  public:
    void add(std::string_view name, std::uint64_t value, std::string_view unit,
             std::string_view help, std::string label = {}) {
        metrics_.push_back({std::string(name), std::move(label), static_cast<std::int64_t>(value),
                            std::string(unit), std::string(help)});
    }
    /// Of what only grows.
    void count(std::string_view name, std::uint64_t value, std::string_view unit,
               std::string_view help, std::string label = {},
               NodeMetric::Kind kind = NodeMetric::Kind::kCounter) {
        add(name, value, unit, help, std::move(label));
        metrics_.back().kind = kind;
    }
    std::vector<NodeMetric> take() { return std::move(metrics_); }

  private:
    std::vector<NodeMetric> metrics_;
};

std::size_t open_sessions(Instance::Parts& parts) {
    std::lock_guard lock(parts.sessions_mutex);
    return parts.sessions.size();
}

void add_sessions(Instance::Parts& parts, MetricList& list) {
    const NodeCounters& counters = parts.counters;
    const std::int64_t up = system_clock().wall_micros() - parts.start_time;
    list.add("uptime", static_cast<std::uint64_t>(std::max<std::int64_t>(up, 0) / 1000000), "s",
             "since the node started; what is counted begins with it");
    list.add("sessions", open_sessions(parts), "", "clients that are connected");
    const std::vector<SessionSample> active = parts.sample_sessions();
    const auto is_blocked = [](const SessionSample& each) {
        return name_of(each.wait_event).type == "Lock";
    };
    list.add("sessions_active", active.size(), "", "those that run a statement");
    list.add("sessions_blocked",
             static_cast<std::uint64_t>(std::ranges::count_if(active, is_blocked)), "",
             "those that wait for a lock");
    list.add("sessions_allowed", static_cast<std::uint64_t>(parts.options.max_connections), "",
             "max_connections");
    list.count("sessions_opened", counters.sessions, "", "clients that were let in");
    list.count("sessions_refused", counters.sessions_refused, "",
               "clients that were not, after they had authenticated");
    list.count("statements", counters.statements, "", "that clients have sent");
    list.count("reused_queries", counters.reused_queries, "",
               "Unprepared queries that reused the parsing and binding of an earlier one.");
    list.count("errors", counters.errors, "", "that clients have been told of");
    list.count("transactions_committed", counters.commits, "", "of this node's clients");
    list.count("transactions_rolled_back", counters.rollbacks, "", "of this node's clients");
    const std::vector<JobRecord> all = jobs().list();
    list.add(
        "jobs_running",
        static_cast<std::uint64_t>(std::ranges::count(all, JobState::kRunning, &JobRecord::state)),
        "", "see aerolith.jobs");
}

void add_durations(const NodeCounters& counters, MetricList& list) {
    std::uint64_t statements = 0;
    for (std::size_t i = 0; i < counters.durations.size(); ++i) {
        statements += counters.durations[i];
        const std::string bound =
            i < NodeCounters::kDurationMicros.size()
                ? fmt::format("le {}", static_cast<double>(NodeCounters::kDurationMicros[i]) / 1e6)
                : "le +Inf";
        list.count("statement_duration", statements, "",
                   "statements that have taken at most so many seconds", bound,
                   NodeMetric::Kind::kBucket);
    }
    list.count("statement_duration_sum", counters.duration_nanos / 1000, "us",
               "what they have taken together");
}

void add_machine(Instance::Parts& parts, MetricList& list) {
    list.add("memory_bytes", static_cast<std::uint64_t>(process_memory::resident_bytes()), "B",
             "that the process has");
    list.add("memory_limit_bytes", static_cast<std::uint64_t>(process_memory::limit_bytes()), "B",
             "that it may have");
    std::error_code failure;
    const auto disk = std::filesystem::space(parts.options.data_directory, failure);
    if (failure) return;
    list.add("disk_bytes", disk.capacity, "B", "of the file system that has the data");
    list.add("disk_free_bytes", disk.available, "B", "that are left of it");
    DiskSpaceGuard& guard = parts.storage->disk_space();
    list.add("disk_full", guard.is_full(), "",
             "1 if writes are rejected because the disk of the data directory is full.");
    list.add("disk_reserved_bytes", guard.reserved_bytes(), "B",
             "Space that is reserved for DROP, TRUNCATE, VACUUM and a restart on a full disk.");
}

/// Returns the seconds since the start of the newest successful BACKUP that the cluster has a
/// record of, to whatever place.
std::optional<std::int64_t> age_of_last_backup_job(NodeStorage& storage) {
    const Result<std::vector<StoredJob>> stored = JobTable(storage.transactions()).list();
    if (!stored.ok()) return std::nullopt;
    std::int64_t started = 0;
    for (const StoredJob& job : *stored)
        if (job.record.kind == BackupTask::kJob && job.record.state == JobState::kDone)
            started = std::max(started, job.record.started);
    if (started == 0) return std::nullopt;
    return std::max<std::int64_t>(system_clock().wall_micros() - started, 0) / 1'000'000;
}

void add_backups(Instance::Parts& parts, MetricList& list) {
    if (const auto age = age_of_last_backup_job(*parts.storage))
        list.add("last_backup_age", static_cast<std::uint64_t>(*age), "s",
                 "Time since the last successful backup began, scheduled or manual.");
    if (const auto age = parts.backups->backup_age())
        list.add("backup_age", static_cast<std::uint64_t>(*age), "s",
                 "Age of the newest backup in aerolith.backup_to. Only the leader reports it.");
    if (const auto age = parts.backups->archive_age())
        list.add("archive_age", static_cast<std::uint64_t>(*age), "s",
                 "Time since the archive last had all commits. Only the leader reports it.");
}

void add_members(ClusterNode& cluster, MetricList& list) {
    const RaftStatus status = cluster.replica().status();
    std::uint64_t voters = 0, reached = 0;
    for (const RaftMember& member : status.configuration) {
        if (member.role != RaftRole::kVoter) continue;
        ++voters;
        reached += member.id == cluster.configuration().node || cluster.connected(member.id);
    }
    list.add("leader", status.leader, "", "the node that this one follows, or is; 0: none");
    list.add("voters", voters, "", "nodes of which a majority is needed");
    list.add("voters_reached", reached, "", "those that this node reaches, or is");
}

void add_storage(Instance::Parts& parts, MetricList& list) {
    const NodeStorage::Statistics statistics = parts.storage->statistics();
    list.add("log_bytes", statistics.log_bytes, "B", "of the log that a recovery would read");
    list.add("log_segments", statistics.log_segments, "", "files of the log");
    list.count("log_syncs", statistics.log_syncs, "", "times the log was made durable");
    list.count("index_folds", parts.folder ? parts.folder->folds() : 0, "",
               "folds of pending lists of gin indexes, of empty ones too");
    list.add("log_replayed", statistics.replayed_entries, "", "entries replayed at the last start");
    list.count("commits_ordered", statistics.commits, "",
               "commits that this node has ordered: as the leader, or on its own");
    list.add("store_table_bytes", statistics.table_file_bytes, "B", "of RocksDB's files");
    list.add("spill_file_bytes", statistics.spill_file_bytes, "B",
             "Size of the files with the uncommitted writes and row locks of large transactions.");
    list.count("tombstones_read", statistics.tombstones_read, "",
               "Deleted rows and index entries that scans have had to step over.");
    list.add("store_memtable_bytes", statistics.memtable_bytes, "B", "of rows not in files yet");
    list.add("store_cache_bytes", statistics.block_cache_bytes, "B", "of RocksDB's block cache");
}

void add_io(MetricList& list) {
    constexpr const char* kSources[] = {"rows", "upkeep", "log", "temporary"};
    constexpr const char* kOperations[] = {"read", "write", "sync"};
    for (std::size_t source = 0; source < std::size(kSources); ++source) {
        const std::string label = fmt::format("source {}", kSources[source]);
        for (std::size_t operation = 0; operation < std::size(kOperations); ++operation) {
            const IoCount& count = io_count(IoSource(source), IoOperation(operation));
            const std::string name = fmt::format("io_{}", kOperations[operation]);
            list.count(name + "s", count.calls, "", "calls of the kernel; see pg_stat_io", label);
            list.count(name + "_time", count.nanos / 1000, "us", "that these have taken", label);
            if (IoOperation(operation) != IoOperation::kSync)
                list.count(name + "_bytes", count.bytes, "B", "that these have moved", label);
        }
    }
}

void add_fast_paths(MetricList& list) {
    for (std::size_t path = 0; path < std::size(kFastPathNames); ++path)
        list.count("fast_path_hits", hits_of(FastPath(path)), "",
                   "Uses of a cache or shortcut that aerolith.disabled_fast_paths can disable.",
                   fmt::format("path {}", kFastPathNames[path]));
}

void add_groups(ClusterNode& cluster, MetricList& list) {
    std::uint64_t groups = 0, led = 0, resting = 0, committed = 0, applied = 0, proposed = 0;
    for (const auto& replica : cluster.groups().all()) {
        const RaftStatus status = replica->status();
        ++groups;
        led += status.leader == replica->self();
        resting += replica->is_resting();
        committed += status.commit;
        applied += std::min(replica->applied_index(), status.commit);
        proposed += replica->proposed();
    }
    list.add("groups", groups, "", "consensus groups");
    list.add("groups_led", led, "", "those that this node leads");
    list.add("groups_resting", resting, "", "those in which nothing happens");
    list.add("entries_proposed", proposed, "", "that this node has put to groups that it led");
    list.add("entries_committed", committed, "",
             "indexes of all groups, added up, that this node knows to be committed");
    list.add("entries_unapplied", committed - applied, "", "of these what it has still to apply");
}

void add_peers(ClusterNode& cluster, MetricList& list) {
    for (const auto& [node, traffic] : cluster.traffic()) {
        const std::string label = fmt::format("node {}", node);
        list.add("peer_connected", cluster.connected(node), "", "1: this node reaches it", label);
        list.count("peer_frames_sent", traffic.frames_sent, "", "messages to it", label);
        list.count("peer_bytes_sent", traffic.bytes_sent, "B", "to it, before encryption", label);
        list.count("peer_frames_received", traffic.frames_received, "", "messages from it", label);
        list.count("peer_bytes_received", traffic.bytes_received, "B", "from it, decrypted", label);
        list.add("peer_round_trip", traffic.round_trip_micros, "us", "of the last ping", label);
    }
}

}  // namespace

std::vector<NodeMetric> node_metrics(Instance::Parts& parts) {
    MetricList list;
    add_sessions(parts, list);
    add_durations(parts.counters, list);
    add_machine(parts, list);
    add_storage(parts, list);
    add_io(list);
    add_fast_paths(list);
    list.count("spans_lost", spans().lost(), "", "of traces, that the collector has not taken");
    list.add("backup_configured", !parts.setting_files->value("aerolith.backup_to").empty(), "",
             "1: it takes backups while it leads");
    add_backups(parts, list);
    if (ClusterNode* cluster = parts.storage->cluster()) {
        list.add("removed", !parts.check_member().ok(), "",
                 "1: it is no node of its cluster any more");
        add_members(*cluster, list);
        add_groups(*cluster, list);
        add_peers(*cluster, list);
    }
    return list.take();
}

}  // namespace aerolith

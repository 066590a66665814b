#include "session/monitor/node_metrics.h"

#include <filesystem>

#include "common/fast_paths.h"
#include "common/process_memory.h"
#include "monitoring/api_counters.h"
#include "replication/stream/change_stream.h"
#include "runtime/io_counts.h"
#include "runtime/jobs.h"
#include "runtime/trace.h"
#include "runtime/wall_clock.h"
#include "session/catalog_budget.h"
#include "session/instance_parts.h"
#include "session/monitor/scheduler_service.h"
#include "storage/encryption/key_manager.h"
#include "storage/mvcc/clone_store.h"
#include "storage/mvcc/local_index_ids.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/cluster_node.h"
#include "txn/node/disk_space_guard.h"
#include "txn/node/read_cluster_health.h"
#include "types/user_defined/type_registry.h"

namespace aerolith {

namespace {

std::size_t open_sessions(Instance::Parts& parts) {
    std::lock_guard lock(parts.sessions_mutex);
    return parts.sessions.size();
}

void add_api_activity(MetricList& list) {
    list.add("api_connections", api_counters.connections, "",
             "Number of open HTTP and WebSocket connections to the API.");
    list.add("api_websockets", api_counters.websockets, "",
             "Number of open WebSocket connections.");
    list.add("api_sessions", api_counters.sessions, "",
             "Number of sessions in the pool of the API, busy or idle.");
    list.add("api_buffered", api_counters.buffered_bytes, "B",
             "Size of the large request bodies and unsent responses of the API.");
    list.count("api_failed_logins", api_counters.failed_logins, "",
               "Number of API requests whose credentials were rejected.");
    list.count("api_rate_limited", api_counters.rate_limited, "",
               "Number of API requests that exceeded the rate limit of their role.");
    for (std::size_t digit = 1; digit < api_counters.responses.size(); ++digit)
        list.count("api_responses", api_counters.responses[digit], "",
                   "Number of HTTP responses of the API, by status class.",
                   fmt::format("status {}xx", digit));
}

void add_sessions(Instance::Parts& parts, MetricList& list) {
    const NodeCounters& counters = parts.counters;
    const std::int64_t up = system_clock().wall_micros() - parts.start_time;
    list.add("uptime", static_cast<std::uint64_t>(std::max<std::int64_t>(up, 0) / 1000000), "s",
             "Time since the node started. All counters start at zero with the node.");
    list.add("sessions", open_sessions(parts), "", "Number of connected clients.");
    const std::vector<SessionSample> active = parts.sample_sessions();
    const auto is_blocked = [](const SessionSample& each) {
        return name_of(each.wait_event).type == "Lock";
    };
    list.add("sessions_active", active.size(), "",
             "Number of sessions that are executing a statement.");
    list.add("sessions_blocked",
             static_cast<std::uint64_t>(std::ranges::count_if(active, is_blocked)), "",
             "Number of sessions that are waiting for a lock.");
    list.add("sessions_allowed", static_cast<std::uint64_t>(parts.options.max_connections), "",
             "Maximum number of sessions (max_connections).");
    list.count("sessions_opened", counters.sessions, "", "Number of client connections accepted.");
    list.count("sessions_rejected", counters.sessions_refused, "",
               "Number of client connections rejected after successful authentication.");
    list.count("statements", counters.statements, "",
               "Number of statements received from clients.");
    list.count("reused_queries", counters.reused_queries, "",
               "Unprepared queries that reused the parsing and binding of an earlier one.");
    list.count("errors", counters.errors, "", "Number of errors reported to clients.");
    list.count("transactions_committed", counters.commits, "",
               "Number of transactions committed by this node's clients.");
    list.count("transactions_rolled_back", counters.rollbacks, "",
               "Number of transactions of this node's clients that were rolled back.");
    const std::vector<JobRecord> all = jobs().list();
    list.add(
        "jobs_running",
        static_cast<std::uint64_t>(std::ranges::count(all, JobState::kRunning, &JobRecord::state)),
        "", "Number of jobs running on this node. See aerolith.jobs.");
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
                   "Histogram of statement durations. Bucket bounds are in seconds.", bound,
                   NodeMetric::Kind::kBucket);
    }
    list.count("statement_duration_sum", counters.duration_nanos / 1000, "us",
               "Total duration of all finished statements.");
}

void add_machine(Instance::Parts& parts, MetricList& list) {
    list.add("memory_bytes", static_cast<std::uint64_t>(process_memory::resident_bytes()), "B",
             "Resident memory of the server process.");
    list.add("memory_limit_bytes", static_cast<std::uint64_t>(process_memory::limit_bytes()), "B",
             "Memory limit of the server process.");
    const CatalogCache::Counters catalogs = parts.catalogs.counters();
    list.add("catalog_memory", static_cast<std::uint64_t>(catalog_memory::resident_bytes()), "B",
             "Memory of the definitions of objects, including outdated and uncommitted versions.");
    list.add("catalog_budget", static_cast<std::uint64_t>(catalog_memory::budget()), "B",
             "Memory that the definitions of the objects of all ordinary roles may take.");
    list.add("catalogs_cached", catalogs.catalogs, "", "Number of catalogs in the cache.");
    list.count("catalog_loads", catalogs.loads, "", "Catalogs that were read into the cache.");
    list.count("catalog_evictions", catalogs.evictions, "",
               "Catalogs that were evicted from the cache to free memory.");
    list.count("catalog_refusals", parts.catalog_budget->refusals(), "",
               "Statements that failed because a role had used up its catalog memory.");
    list.count("catalog_leaked_types", leaked_type_versions(), "",
               "Outdated versions of types that stay in memory until the node restarts.");
    list.add("clock_offset", static_cast<std::uint64_t>(wall_clock().offset() / 1000), "us",
             "Time by which this machine's clock is ahead of the cluster's; negative if behind.");
    list.add("encryption_enabled", parts.storage->encryption().status().keyring.newest_key != 0, "",
             "1 if this node encrypts the files that it writes, otherwise 0.");
    std::error_code failure;
    const auto disk = std::filesystem::space(parts.options.data_directory, failure);
    if (failure) return;
    list.add("disk_bytes", disk.capacity, "B", "Size of the file system of the data directory.");
    list.add("disk_free_bytes", disk.available, "B",
             "Free space on the file system of the data directory.");
    DiskSpaceGuard& guard = parts.storage->disk_space();
    list.add("disk_full", guard.is_full(), "",
             "1 if writes are rejected because the disk of the data directory is full.");
    list.add("disk_reserved_bytes", guard.reserved_bytes(), "B",
             "Space that is reserved for DROP, TRUNCATE, VACUUM and a restart on a full disk.");
}

void add_health(const ClusterHealth& health, RaftNode leader, MetricList& list) {
    const GroupHealth& system = health.groups.front();
    list.add("leader", leader, "",
             "Id of the cluster leader known to this node, or 0 if there is none.");
    list.add("voters", system.voters.size(), "",
             "Number of voting nodes. A majority of them forms a quorum.");
    list.add("voters_reached", system.live.size(), "",
             "Number of voting nodes that this node can reach, including itself.");
    list.add("fault_tolerance", static_cast<std::uint64_t>(std::max(health.fault_tolerance(), 0)),
             "", "Number of further node failures that the weakest group tolerates.");
    list.add("nodes_convicted", health.convicted, "", "Number of members that are proven faulty.");
    std::uint64_t down = 0, under_replicated = 0;
    for (const GroupHealth& group : health.groups) {
        under_replicated += group.state() == "under-replicated";
        if (group.id == kSystemGroup) continue;
        down += group.is_down();
        list.add("commit_group_up", !group.is_down(), "",
                 "1 if a majority of the voters of this commit group is reachable.",
                 fmt::format("group {}", group.id));
    }
    list.add("commit_groups_down", down, "",
             "Number of commit groups without a reachable majority of voters.");
    list.add("groups_under_replicated", under_replicated, "",
             "Number of available Raft groups with a voter that is down or needs a snapshot.");
}

void add_storage(Instance::Parts& parts, MetricList& list) {
    const NodeStorage::Statistics statistics = parts.storage->statistics();
    list.add("log_bytes", statistics.log_bytes, "B",
             "Size of the write-ahead log that crash recovery would read.");
    list.add("log_segments", statistics.log_segments, "", "Number of write-ahead log segments.");
    list.count("log_syncs", statistics.log_syncs, "",
               "Number of times the write-ahead log was synced to disk.");
    list.count("gin_pending_merges", parts.folder ? parts.folder->folds() : 0, "",
               "Number of GIN pending-list merges, including merges of empty lists.");
    list.add("log_replayed", statistics.replayed_entries, "",
             "Number of log entries replayed at the last startup.");
    list.count("commits_ordered", statistics.commits, "",
               "Number of commits that this node has sequenced, as leader or in single-node mode.");
    list.add("store_table_bytes", statistics.table_file_bytes, "B",
             "Size of RocksDB's table (SST) files.");
    std::uint64_t shared_bytes = 0;
    for (const StoredShare& share :
         parts.storage->store().clones().shares().overlapping({{}, std::string(kFirstLocalKey)}))
        shared_bytes += share.bytes;
    list.add("store_shared_bytes", shared_bytes, "B",
             "Estimated size of the rows that clones read from their templates instead of storing "
             "them.");
    list.add("spill_file_bytes", statistics.spill_file_bytes, "B",
             "Size of the files with the uncommitted writes and row locks of large transactions.");
    list.count("tombstones_read", statistics.tombstones_read, "",
               "Deleted rows and index entries that scans have had to step over.");
    list.add("store_memtable_bytes", statistics.memtable_bytes, "B",
             "Size of RocksDB's memtables.");
    list.add("store_cache_bytes", statistics.block_cache_bytes, "B",
             "Size of RocksDB's block cache.");
}

void add_io(MetricList& list) {
    constexpr const char* kSources[] = {"rows", "background", "log", "temporary"};
    constexpr const char* kOperations[] = {"read", "write", "sync"};
    for (std::size_t source = 0; source < std::size(kSources); ++source) {
        const std::string label = fmt::format("source {}", kSources[source]);
        for (std::size_t operation = 0; operation < std::size(kOperations); ++operation) {
            const IoCount& count = io_count(IoSource(source), IoOperation(operation));
            const std::string name = fmt::format("io_{}", kOperations[operation]);
            list.count(name + "s", count.calls, "",
                       "Number of system calls for this I/O operation. See pg_stat_io.", label);
            list.count(name + "_time", count.nanos / 1000, "us",
                       "Total time spent in this I/O operation.", label);
            if (IoOperation(operation) != IoOperation::kSync)
                list.count(name + "_bytes", count.bytes, "B",
                           "Bytes transferred by this I/O operation.", label);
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
    std::uint64_t groups = 0, led = 0, committed = 0, applied = 0, proposed = 0;
    for (const auto& replica : cluster.groups().all()) {
        const RaftStatus status = replica->status();
        ++groups;
        led += status.leader == replica->self();
        committed += status.commit;
        applied += std::min(replica->applied_index(), status.commit);
        proposed += replica->proposed();
    }
    list.add("groups", groups, "", "Number of Raft groups with a replica on this node.");
    list.add("groups_led", led, "", "Number of Raft groups that this node leads.");
    list.add("entries_proposed", proposed, "",
             "Number of Raft log entries that this node has proposed as leader.");
    list.add("entries_committed", committed, "",
             "Sum of the commit indexes of all Raft groups on this node.");
    list.add("entries_unapplied", committed - applied, "",
             "Number of committed Raft log entries that this node has not applied yet.");
}

/// `groups` is nullptr until commit groups are active.
void add_commit_groups(CommitGroups* groups, MetricList& list) {
    list.add("resolved_lag",
             groups ? static_cast<std::uint64_t>(groups->resolved_lag().count()) : 0, "us",
             "Age of the oldest resolved timestamp of the commit groups; 0 until each has reported "
             "one.");
    if (!groups) return;
    list.count("point_statements", groups->point_statements().load(), "",
               "Number of statements that began without a snapshot from the timestamp oracle.");
    list.count(
        "read_restarts", groups->read_restarts().load(), "",
        "Number of statements that ran again because their provisional snapshot was outdated.");
}

void add_peers(ClusterNode& cluster, MetricList& list) {
    for (const auto& [node, traffic] : cluster.traffic()) {
        const std::string label = fmt::format("node {}", node);
        list.add("peer_connected", cluster.connected(node), "",
                 "1 if this node is connected to the peer node.", label);
        list.count("peer_frames_sent", traffic.frames_sent, "",
                   "Number of messages sent to the peer node.", label);
        list.count("peer_bytes_sent", traffic.bytes_sent, "B",
                   "Bytes sent to the peer node, before encryption.", label);
        list.count("peer_frames_received", traffic.frames_received, "",
                   "Number of messages received from the peer node.", label);
        list.count("peer_bytes_received", traffic.bytes_received, "B",
                   "Bytes received from the peer node, after decryption.", label);
        list.add("peer_round_trip", traffic.round_trip_micros, "us",
                 "Round-trip time of the last ping to the peer node.", label);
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
    add_scheduler_metrics(parts, list);
    add_api_activity(list);
    for (const auto& feature : parts.features) feature->add_metrics(list);
    add_fast_paths(list);
    list.count("spans_lost", spans().lost(), "",
               "Number of trace spans that were not delivered to the collector.");
    if (ClusterNode* cluster = parts.storage->cluster()) {
        list.add("removed", !parts.check_member().ok(), "",
                 "1 if this node has been removed from its cluster.");
        if (const Result<ClusterHealth> health = read_cluster_health(*cluster); health.ok())
            add_health(*health, cluster->replica().status().leader, list);
        add_groups(*cluster, list);
        add_commit_groups(parts.storage->transactions().rows().groups(), list);
        add_peers(*cluster, list);
    }
    return list.take();
}

}  // namespace aerolith

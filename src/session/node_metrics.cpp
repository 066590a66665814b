#include "session/node_metrics.h"

#include "runtime/jobs.h"
#include "session/instance_parts.h"
#include "txn/cluster_node.h"

namespace aerolith {

namespace {

class MetricList {
  public:
    void add(std::string_view name, std::uint64_t value, std::string_view unit,
             std::string_view help, std::string label = {}) {
        metrics_.push_back({std::string(name), std::move(label), static_cast<std::int64_t>(value),
                            std::string(unit), std::string(help)});
    }
    std::vector<NodeMetric> take() { return std::move(metrics_); }

  private:
    std::vector<NodeMetric> metrics_;
};

std::size_t active_sessions(Instance::Parts& parts) {
    std::lock_guard lock(parts.sessions_mutex);
    return static_cast<std::size_t>(std::ranges::count_if(parts.sessions, [](const auto& session) {
        Activity& activity = *session.second.activity;
        std::lock_guard inner(activity.mutex);
        return activity.state == "active";
    }));
}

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
    list.add("sessions_active", active_sessions(parts), "", "those that run a statement");
    list.add("sessions_opened", counters.sessions, "", "clients that were let in");
    list.add("sessions_refused", counters.sessions_refused, "",
             "clients that were not, after they had authenticated");
    list.add("statements", counters.statements, "", "that clients have sent");
    list.add("transactions_committed", counters.commits, "", "of this node's clients");
    list.add("transactions_rolled_back", counters.rollbacks, "", "of this node's clients");
    const std::vector<JobRecord> all = jobs().list();
    list.add(
        "jobs_running",
        static_cast<std::uint64_t>(std::ranges::count(all, JobState::kRunning, &JobRecord::state)),
        "", "see aerolith.jobs");
}

void add_storage(Instance::Parts& parts, MetricList& list) {
    const NodeStorage::Statistics statistics = parts.storage->statistics();
    list.add("log_bytes", statistics.log_bytes, "B", "of the log that a recovery would read");
    list.add("log_segments", statistics.log_segments, "", "files of the log");
    list.add("log_syncs", statistics.log_syncs, "", "times the log was made durable");
    list.add("index_folds", parts.folder ? parts.folder->folds() : 0, "",
             "folds of pending lists of gin indexes, of empty ones too");
    list.add("log_replayed", statistics.replayed_entries, "", "entries replayed at the last start");
    list.add("commits_ordered", statistics.commits, "",
             "commits that this node has ordered: as the leader, or on its own");
    list.add("store_table_bytes", statistics.table_file_bytes, "B", "of RocksDB's files");
    list.add("store_memtable_bytes", statistics.memtable_bytes, "B", "of rows not in files yet");
    list.add("store_cache_bytes", statistics.block_cache_bytes, "B", "of RocksDB's block cache");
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
        list.add("peer_frames_sent", traffic.frames_sent, "", "messages to it", label);
        list.add("peer_bytes_sent", traffic.bytes_sent, "B", "to it, before encryption", label);
        list.add("peer_frames_received", traffic.frames_received, "", "messages from it", label);
        list.add("peer_bytes_received", traffic.bytes_received, "B", "from it, decrypted", label);
        list.add("peer_round_trip", traffic.round_trip_micros, "us", "of the last ping", label);
    }
}

}  // namespace

std::vector<NodeMetric> node_metrics(Instance::Parts& parts) {
    MetricList list;
    add_sessions(parts, list);
    add_storage(parts, list);
    if (ClusterNode* cluster = parts.storage->cluster()) {
        add_groups(*cluster, list);
        add_peers(*cluster, list);
    }
    return list.take();
}

}  // namespace aerolith

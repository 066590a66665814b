#pragma once

#include "cluster/groups/leader_announcer.h"
#include "cluster/groups/node_liveness.h"
#include "cluster/groups/replica_stepper.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/stored_shard_map.h"
#include "cluster/snapshots/checkpoints.h"
#include "cluster/snapshots/snapshot_stream.h"

namespace aerolith {

class GroupCopy;

struct ReplicaGroupsOptions {
    /// Template for the options of every replica. The group id is set per replica, and `founder` applies only to the
    /// system group.
    RaftReplicaOptions replica;
    /// The number of threads among which the groups are divided. The groups of one thread share their log writes,
    /// signatures and messages.
    std::size_t threads = 1;
    /// Called for each new replica before it is recovered and started.
    std::function<void(RaftReplica&)> configure;
    /// Called with each new shard map.
    std::function<void(const std::vector<Shard>&)> on_map;
    /// Called before a snapshot replaces the node's data. No reads may be running when it returns.
    std::function<void()> before_install;
    /// Returns the nodes that can be asked for a snapshot.
    std::function<std::vector<RaftNode>()> others = [] { return std::vector<RaftNode>(); };
};

/// The node's Raft replicas, one per group, sharing one log and one store (multi-Raft). The system group always exists,
/// and its shard map defines the other groups. Thread-safe.
class ReplicaGroups {
  public:
    /// Sends a Raft message (group_frames.h) to another node. Must not block.
    using Send = RaftReplica::Send;
    using Report = std::function<void(Severity, const std::string&)>;

    ReplicaGroups(ReplicaGroupsOptions options, MvccStore& store, LogStore& log, Runtime& runtime,
                  Send send, FetchState fetch);
    ~ReplicaGroups();

    /// Recovers the replicas of the groups recorded in the store. REQUIRES: called once, before start().
    Status open();
    /// `report` receives messages for the server log.
    void start(Report report = {});
    /// Stops all replicas. Afterwards nothing is committed or applied, and no group is created.
    void stop();

    /// Returns the replica of the system group.
    RaftReplica& system() { return *system_; }
    /// Returns the group's replica, or nullptr if this node has none.
    std::shared_ptr<RaftReplica> find(std::uint64_t group) const;
    std::vector<std::uint64_t> list() const;
    std::vector<std::shared_ptr<RaftReplica>> all() const;

    /// Reads the changes of the shard map, and creates the replicas of new groups from their applied state in the store.
    Status follow_stored_map();

    /// Dispatches the frames of a message from another node to the replicas. A node that has not been admitted to the
    /// cluster yet takes only the announcements of leaders.
    void receive(RaftNode from, std::string_view message, bool is_admitted = true);
    /// Records that a fragment of a message has arrived from `from`, as a sign that the node is alive.
    void record_contact(RaftNode from) {
        liveness_.record_contact(from, runtime_.clock.monotonic_nanos());
    }
    /// Reports that this node has connected to `node`.
    void link_opened(RaftNode node) { lead_news_.invalidate(node); }
    /// Reports that the connection to the node has closed.
    void disconnected(RaftNode node);
    /// Serves another node's request for snapshot data. Callable from any thread.
    Result<std::string> serve_state(RaftNode from, std::string_view request);
    /// Returns, by group, the index up to which the log may be deleted. Call after a flush of the store. `log_bytes` is
    /// the number of bytes written to the log since it was opened.
    Result<std::map<std::uint64_t, std::uint64_t>> droppable(std::uint64_t log_bytes);
    /// Returns the nodes that are voters or standbys of the system group.
    std::set<RaftNode> joined_nodes() const;

  private:
    using Replicas = std::map<std::uint64_t, std::shared_ptr<RaftReplica>>;

    std::shared_ptr<RaftReplica> make(std::uint64_t group);
    ReplicaStepper& stepper_of(std::uint64_t group) { return *steppers_[group % steppers_.size()]; }
    void keep_alive();
    // REQUIRES: create_mutex_ held.
    Status begin(RaftReplica& replica);
    Status create(std::uint64_t group);
    Status refresh_map();
    /// Stops the replica of a deleted group, and erases its data. May be repeated after a failure.
    /// REQUIRES: create_mutex_ is not held, and the caller is not on the thread of the replicas.
    Status close(std::uint64_t group, GroupCopy& copy);

    bool confirms_snapshots() const;
    /// Simulations retain little log, and so get snapshots of several chunks.
    std::size_t snapshot_chunk_bytes() const { return 4 * kept_bytes_; }
    std::unique_ptr<SnapshotStream> open_stream(std::uint64_t group);
    Result<std::unique_ptr<SnapshotExport>> export_state(const MinAppliedIndexes& least);
    /// Starts the services that maintain this node's copies of the commit groups, unless they are running.
    /// REQUIRES: create_mutex_ held.
    void start_group_copies();
    /// Starts the service that installs a snapshot of the system group when its replica requests one.
    void start_system_copy();
    RaftIndex system_log_start();
    Status go_on();
    void share(std::uint64_t found_in, const Evidence& evidence);
    void share_memory();

    ReplicaGroupsOptions options_;
    const std::size_t kept_bytes_;
    MvccStore& store_;
    LogStore& log_;
    Runtime& runtime_;
    Send send_;
    FetchState fetch_;
    Report report_ = [](Severity, const std::string&) {};
    SnapshotExports exports_;
    Checkpoints checkpoints_{store_, runtime_.clock, [this] { return all(); }};
    NodeLiveness liveness_;
    LeaderAnnouncer lead_news_{[this](std::uint64_t group) { return find(group); }};

    std::mutex create_mutex_;  // serializes creation; lock before mutex_
    bool started_ = false;     // under create_mutex_
    bool stopping_ = false;    // under create_mutex_
    /// The system replica has not been recovered, because the node started with an incomplete snapshot. Under
    /// create_mutex_.
    bool without_state_ = false;
    StoredShardMap map_;                          // under create_mutex_
    std::map<std::uint64_t, RecoveredLog> logs_;  // of groups not yet created; under create_mutex_

    mutable std::mutex mutex_;
    Replicas replicas_;  // under mutex_
    /// The deleted groups, each with whether its data has been erased, so that its log is not needed. Under mutex_.
    std::map<std::uint64_t, bool> deleted_;
    RaftReplica* system_ = nullptr;
    std::vector<std::unique_ptr<ReplicaStepper>> steppers_;  // constant after start()
    std::atomic<bool> wants_system_snapshot_{false};
    std::unique_ptr<Service> system_copy_;
    std::unique_ptr<Service> keep_alive_;
    std::vector<std::unique_ptr<Service>> group_services_;
};

}  // namespace aerolith

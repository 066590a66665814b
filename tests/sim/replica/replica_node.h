#pragma once

#include "cluster/groups/replica_groups.h"
#include "sim/sim_disk.h"
#include "sim/sim_network.h"
#include "storage/memory_store.h"

namespace aerolith::sim {

/// A simulated node with its replicas. Its disk and its store survive its crashes.
class ReplicaNode {
  public:
    ReplicaNode(RaftNode id, bool founder, SimClock& clock, SimScheduler& scheduler, Random& random,
                SimNetwork& network, FetchState fetch)
        : id_(id),
          founder_(founder),
          clock_(clock),
          scheduler_(scheduler),
          random_(random),
          network_(network),
          fetch_(std::move(fetch)),
          disk_(std::make_unique<SimDisk>(random)) {}
    virtual ~ReplicaNode() = default;

    /// Starts the node. Returns a failure description, or an empty string on success.
    std::string start();
    /// Crashes the node. Unsynced writes may or may not survive.
    void crash();
    bool up() const { return groups_ && !ending_; }
    ReplicaGroups& groups() { return *groups_; }
    /// Returns the replica of the system group.
    RaftReplica& replica() { return groups_->system(); }
    MvccStore& store() { return *store_; }
    RaftNode id() const { return id_; }
    /// Returns the number of times that the node has been started.
    int life() const { return life_; }
    SimDisk& disk() { return *disk_; }
    LogStore& log() { return *log_; }
    /// Flushes the store, as a node's background maintenance does.
    void flush();
    /// Returns all rows and their history.
    std::string content();

    std::size_t kept_bytes = 1u << 20;
    Replication replication;
    SigningGuards signing_guards;
    /// If set, replaces the node's SimSignatures.
    std::shared_ptr<const Signatures> signatures;
    LeaderRecordCheck check_leader_records = nullptr;
    /// For a Byzantine member, returns the frame to send instead of `frame`.
    std::function<std::string(RaftNode to, std::string frame, const RaftReplica& honest)> twist;
    std::uint32_t commit_groups = 0;
    /// Called to configure each replica before it starts.
    std::function<void(RaftReplica&)> configure;
    /// Returns the IDs of the other nodes.
    std::function<std::vector<RaftNode>()> others = [] { return std::vector<RaftNode>(); };
    /// See ReplicaGroupsOptions.
    std::function<void()> before_install;
    /// Whether a crash erases all of the node's state.
    bool forgets = false;
    /// Called with each version of the shard map.
    std::function<void(const std::vector<Shard>&)> on_map;
    /// See RaftReplicaOptions.
    std::function<void(std::uint64_t group, const Deposition&)> on_deposition;
    /// Called when a group fails with an unrecoverable error.
    std::function<void(std::string)> on_fatal;

  protected:
    /// Hooks for the layers above the replica. They run before and after it starts, and before and after it
    /// stops. The last hook must not use the replica.
    virtual void wire(Runtime&) {}
    virtual void started() {}
    virtual void stopping() {}
    virtual void stopped() {}

  private:
    /// Returns the message with `twist` applied to the frames of the system group.
    std::string twisted(RaftNode to, std::string_view message);

    RaftNode id_;
    bool founder_;
    int life_ = 0;
    bool ending_ = false;
    SimClock& clock_;
    SimScheduler& scheduler_;
    Random& random_;
    SimNetwork& network_;
    FetchState fetch_;
    std::unique_ptr<SimDisk> disk_;
    std::optional<Runtime> runtime_;
    std::shared_ptr<MemoryStoreImage> image_ = std::make_shared<MemoryStoreImage>();
    std::unique_ptr<LogStore> log_;
    std::unique_ptr<MvccStore> store_;
    std::unique_ptr<ReplicaGroups> groups_;
};

}  // namespace aerolith::sim

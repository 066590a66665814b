#pragma once

#include "cluster/groups/replica_groups.h"
#include "sim/sim_disk.h"
#include "sim/sim_network.h"
#include "storage/memory_store.h"

namespace aerolith::sim {

/// A node with its replicas: its disk and its store outlive its crashes.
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

    /// What is wrong, or nothing.
    std::string start();
    /// Unsynced writes are lost, or not.
    void crash();
    bool up() const { return groups_ && !ending_; }
    ReplicaGroups& groups() { return *groups_; }
    /// Of the first group.
    RaftReplica& replica() { return groups_->system(); }
    MvccStore& store() { return *store_; }
    RaftNode id() const { return id_; }
    /// How often it has been started.
    int life() const { return life_; }
    SimDisk& disk() { return *disk_; }
    /// As the upkeep of a node does.
    void flush();
    /// Rows and history, all of it.
    std::string content();

    std::size_t kept_bytes = 1u << 20;
    std::uint64_t large_bytes = kLargeTransaction;
    Replication replication;
    SigningGuards signing_guards;
    /// What a member that lies sends instead of a frame.
    std::function<std::string(RaftNode to, std::string frame, const RaftReplica& honest)> twist;
    /// See RaftReplicaOptions; the first group rests, too.
    RaftMillis quiesce_after = 0;
    /// Gives each replica what it needs before it begins.
    std::function<void(RaftReplica&)> configure;
    /// The other nodes.
    std::function<std::vector<RaftNode>()> others = [] { return std::vector<RaftNode>(); };
    /// See ReplicaGroupsOptions.
    std::function<RaftIndex(std::uint64_t group)> retain_after;
    std::function<Status(RaftNode, RaftIndex)> may_lose_rows = [](RaftNode, RaftIndex) {
        return Status();
    };
    /// See ReplicaGroupsOptions.
    std::function<void()> before_install;
    /// Called at each start; nullptr: the node has all rows.
    std::function<const Placement*()> placement = [] { return nullptr; };
    /// It has nothing after a crash.
    bool forgets = false;
    /// Told of each shard map there is.
    std::function<void(const std::vector<Shard>&)> on_map;
    /// See RaftReplicaOptions.
    std::function<void(std::uint64_t group, const Deposition&)> on_deposition;
    /// Its group cannot go on.
    std::function<void(std::string)> on_fatal;

  protected:
    /// For what lies over the replica: before it starts and right after; before it stops and after
    /// it has, when nothing of it may be used any more.
    virtual void wire(Runtime&) {}
    virtual void started() {}
    virtual void stopping() {}
    virtual void stopped() {}

  private:
    /// A message with the frames of the first group twisted.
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

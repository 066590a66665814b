#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "cluster/replica/raft_replica.h"
#include "runtime/random.h"
#include "runtime/scheduler.h"
#include "txn/byzantine/byzantine_commits.h"
#include "txn/gateway/gateway_sequences.h"
#include "txn/gateway/gateway_xids.h"
#include "txn/protocol/group_layout.h"
#include "txn/system_leader/leader_service.h"

namespace aerolith {

class TenantRegistry;

class GroupService;

struct ClusterTransactionsOptions {
    /// Returns the nodes that must register their locks with a new leader. The list may include this node.
    std::function<std::vector<RaftNode>()> members;
    LeaderServiceTimeouts times;
    LeaderTimeouts timeouts;
    /// This node's applied copy of the shard map. Must outlive the ClusterTransactions.
    const ShardMap* map = nullptr;
    /// The size of the parts in which a transaction stages its writes to the system group, if they exceed twice this.
    std::size_t part_bytes = 4u << 20;
    std::uint64_t shard_bytes = 0;   ///< size at which a shard is split; 0 means never
    std::uint64_t shard_writes = 0;  ///< writes per second at which a shard is split; 0 means never
    std::function<PlacementMembers()> placement_members;
    RowSources* rows = nullptr;  ///< the constructor sets its fields
    /// This node's replica of the system Raft group in byzantine mode, otherwise nullptr. Must outlive the
    /// ClusterTransactions.
    RaftReplica* byzantine = nullptr;
    /// Temporary disk space for the row locks of large transactions; if nullptr, they stay in memory. Must outlive the
    /// ClusterTransactions.
    SpillSpace* spill = nullptr;
    /// How many calls for the row locks of one index a transaction makes before it requests a lease (IndexLeases).
    std::uint64_t calls_before_lease = 2;
    /// The minimum number of commit groups. Tests of the system group alone pass 0, and it then locks and commits all keys.
    std::uint32_t commit_groups = 1;
    FindReplica find_replica;
    CatalogHooks catalog;
    OnNotified notified;
    TenantRegistry* tenants = nullptr;  ///< finds the tenants for which other nodes read rows
    GroupGuard disabled_guard = GroupGuard::kNone;
    SsiGuard disabled_ssi_guard = SsiGuard::kNone;
};

/// The transaction services of a cluster node. The leader manages locks, snapshots, commits and sequences. This class
/// sends this node's requests to the leader, and serves the requests of all nodes while this node is the leader.
///
/// Startup order:
/// 1. Open the store and the replica, without applying any entry yet.
/// 2. Construct this object. It calls the replica's set_origins() and the source's on_change().
/// 3. Register handler() with the network as PeerService::kLeader, and read_quorum() if it is not null.
/// 4. Start the replica and the network, then call start().
/// 5. Create a TransactionManager over locks() and commits(), with TransactionManagerOptions::node set, and a
/// SequenceManager over sequences().
/// Shutdown order: end the sessions, call stop(), stop the replica (which wakes its waiters), stop the network, and
/// destroy this object.
class ClusterTransactions {
  public:
    ClusterTransactions(LeadershipSource& source, PeerNetwork& network, Replica& replica,
                        MvccStore& store, Runtime& runtime, ClusterTransactionsOptions options);
    ~ClusterTransactions();

    void start();
    /// Stops serving requests as the leader and sending requests to the leader.
    void stop();

    PeerHandler& handler() { return service_; }
    /// Returns the handler for PeerService::kGroups. REQUIRES: ClusterTransactionsOptions::commit_groups is not 0.
    GroupService& group_service() { return *group_service_; }
    /// REQUIRES: as for group_service().
    CommitGroups& groups();
    LockManager& locks() { return locks_; }
    /// Returns the handler for PeerService::kReadQuorum in byzantine mode, otherwise nullptr.
    PeerHandler* read_quorum() { return quorum_.get(); }
    CommitManager& commits() {
        return byzantine_ ? static_cast<CommitManager&>(*byzantine_) : commits_;
    }
    SequenceSource& sequences() { return sequences_; }
    /// Returns nullptr in byzantine mode, in which the leader's answers could not be verified.
    XidSource* xids() { return byzantine_ ? nullptr : &xids_; }
    /// Returns the leader with which this node has registered its locks; node 0 if there is none.
    Leadership registered_leader() { return client_.current(); }
    /// Creates shards that begin at `starts`, and waits until the change has taken effect. Fails as
    /// aerolith::place_shards() does.
    Status place_shards(std::span<const ShardStart> starts, CancelToken& cancel);
    /// Changes which nodes store which rows, and waits until this node has applied the change.
    Status change_placement(const PlacementChange& order, CancelToken& cancel);

  private:
    static constexpr std::chrono::milliseconds kMaintenanceInterval{50};

    void changed(const Leadership& leadership);
    void wake();

    LeadershipSource& source_;
    Runtime& runtime_;
    OriginRegistry origins_;
    LeaderService service_;
    LeaderClient client_;
    SnapshotBatcher snapshots_{client_};
    GatewayLocks locks_;
    GatewayCommits commits_;
    GatewaySequences sequences_;
    std::unique_ptr<ReadQuorum> quorum_;
    std::unique_ptr<ByzantineCommits> byzantine_;
    std::unique_ptr<GroupService> group_service_;
    std::mutex mutex_;
    std::unique_ptr<Service> gateway_maintenance_;
    std::unique_ptr<Service> leader_maintenance_;
    GatewayXids xids_{client_, locks_};
    std::unique_ptr<Service> shard_maintenance_;
};

}  // namespace aerolith

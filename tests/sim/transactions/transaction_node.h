#pragma once

#include "cluster/groups/member_changes.h"
#include "cluster/membership/cluster_manager.h"
#include "cluster/shards/shard_map.h"
#include "sim/replica/replica_node.h"
#include "sim/sim_peers.h"
#include "txn/node/cluster_transactions.h"
#include "txn/rows/node_rows.h"
#include "txn/transaction_manager.h"

namespace aerolith::sim {

class LyingLeader;

/// A simulated cluster node with the transaction layer on top of its replicas.
class TransactionNode final : public ReplicaNode {
  public:
    /// Starts the clients after each start of the node. Each client must exit soon after `alive` becomes
    /// false.
    using StartClients = std::function<void(TransactionNode&)>;

    TransactionNode(RaftNode id, SimClock& clock, SimScheduler& scheduler, Random& random,
                    SimNetwork& network, SimPeers& peers, FetchState fetch, StartClients clients)
        : ReplicaNode(id, id == 1, clock, scheduler, random, network, std::move(fetch)),
          clock_(clock),
          scheduler_(scheduler),
          peers_(peers),
          start_clients_(std::move(clients)) {
        on_map = [this](const std::vector<Shard>& map) {
            map_.replace(map);
            wake_groups();
        };
        before_install = [this] { end_clients(); };
        configure = [this](RaftReplica& replica) {
            replica.set_on_shard_map([this] {
                if (up()) (void)groups().follow_stored_map();
            });
            if (replica.group() == kSystemGroup) return;
            replica.on_change([this](Leadership) { wake_groups(); });
        };
    }

    std::size_t part_bytes = 4u << 20;  ///< see ClusterTransactionsOptions
    std::uint64_t shard_writes = 2;     ///< see ClusterTransactionsOptions
    /// Must outlive the node. nullptr for an honest node.
    LyingLeader* liar = nullptr;
    GroupGuard disabled_guard = GroupGuard::kNone;
    bool loses_group_locks = false;  ///< see LockLosingHandler
    /// If set, returns the handler that replaces the honest one for PeerService::kGroups.
    std::function<std::unique_ptr<PeerHandler>(GroupService&)> intercept_groups;
    SsiGuard disabled_ssi_guard = SsiGuard::kNone;

    /// If true, the node joins, plans members and balances leaders as the server does, instead of in advance_members().
    bool manages_cluster = false;
    /// With `manages_cluster`, returns the peers in the node's configuration.
    std::function<std::set<RaftNode>()> first_peers;

    /// REQUIRES: manages_cluster.
    ClusterManager& cluster_manager() { return *cluster_manager_; }
    TransactionManager& transactions() { return *manager_; }
    ClusterTransactions& cluster() { return *cluster_; }
    bool alive() const { return alive_; }
    /// Restarts the clients after the node has installed a snapshot.
    void invite_clients();
    /// Requests a shard that begins at `key`, either in the emptiest group or in the group of the key `like`.
    Status split(const std::string& key, const std::string& like, CancelToken& cancel) {
        const ShardStart start{like.empty() ? ShardStart::Group::kNew : ShardStart::Group::kLike,
                               key, like};
        return cluster_->place_shards({&start, 1}, cancel);
    }
    /// Requests a change of row placement from the leader.
    Status place(const PlacementChange& order, CancelToken& cancel) {
        return cluster_->change_placement(order, cancel);
    }
    /// Makes one membership change that moves a group led by this node towards the nodes that need its log. In
    /// byzantine mode, also records the nodes' keys.
    void advance_members(RaftReplica& replica, RaftNode nodes);
    /// Garbage-collects the row versions that no snapshot needs, as a node's background maintenance does.
    void collect() {
        (void)manager_->advance_horizon(false);
        (void)store().collect_garbage({});
    }
    /// Requests that the shard that begins at `key` be merged with the preceding one.
    Status merge(const std::string& key, CancelToken& cancel) {
        const ShardStart start{ShardStart::Group::kNone, key, {}};
        return cluster_->place_shards({&start, 1}, cancel);
    }
    std::size_t shards() const { return map_.shards()->size(); }
    /// Runs `body` on a fiber. The node waits for the fiber to finish before it shuts down.
    void run(std::function<void()> body);
    int running() const { return running_; }
    /// Registers a session, whose waits are cancelled when the node crashes.
    std::unique_ptr<SessionSlot> open_session();
    void close_session(std::unique_ptr<SessionSlot> slot);

  private:
    PlacementMembers placement_members();
    void wake_groups();
    void create_cluster_manager();
    void wire(Runtime& runtime) override;
    void started() override;
    void admit_clients();
    /// Ends the clients, whose reads would be invalid from now on.
    void end_clients();
    void stopping() override;
    void stopped() override;

    SimClock& clock_;
    SimScheduler& scheduler_;
    SimPeers& peers_;
    ShardMap map_{ShardMap::initial()};
    StartClients start_clients_;
    bool alive_ = false;
    int running_ = 0;
    std::uint32_t sessions_opened_ = 0;
    std::vector<SessionSlot*> sessions_;
    std::unique_ptr<SpillSpace> spill_;
    std::unique_ptr<PeerNetwork> network_;
    std::unique_ptr<NodeRows> rows_;
    std::optional<MemberChanges> changes_;
    std::unique_ptr<ClusterManager> cluster_manager_;
    std::unique_ptr<ClusterTransactions> cluster_;
    std::unique_ptr<PeerHandler> group_handler_;
    std::unique_ptr<TransactionManager> manager_;
};

}  // namespace aerolith::sim

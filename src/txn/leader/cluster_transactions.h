#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "runtime/random.h"
#include "runtime/scheduler.h"
#include "txn/leader/byzantine_commits.h"
#include "txn/leader/gateway_sequences.h"
#include "txn/leader/leader_service.h"

namespace aerolith {

struct ClusterTransactionsOptions {
    /// The nodes whose locks a new leader asks for; it may name this one too.
    std::function<std::vector<RaftNode>()> members;
    LeaderTimes times;
    LeaderPatience patience;
    /// What this node has applied; outlives this.
    const ShardMap* map = nullptr;
    /// nullptr: there is one group only, for good. Outlives this.
    PartLogs* parts = nullptr;
    PartSizes part_sizes;
    std::uint64_t shard_bytes = 0;   ///< from which on a shard is split; 0: never
    std::uint64_t shard_writes = 0;  ///< the same, in writes per second
    /// nullptr: all nodes have all rows, for good. Outlives this.
    const Placement* placement = nullptr;
    std::function<PlacementMembers()> placement_members;
    const RowSources* rows = nullptr;
    /// The group's replica in byzantine mode; otherwise nullptr. Outlives this.
    RaftReplica* byzantine = nullptr;
    /// For the row locks of large transactions; nullptr: they stay in memory. Outlives this.
    SpillSpace* spill = nullptr;
};

/// Transactions of a node whose group is replicated: who leads decides about locks, snapshots,
/// commits and sequences; this node asks it, or decides itself while it leads.
///
/// To wire a node, in this order: the store, the replica without having applied anything yet; this,
/// which takes the replica's set_origins() and the source's on_change(); handler() to the network
/// as PeerService::kLeader, and read_quorum() if there is one;
/// start the replica and the network; start(). Then a TransactionManager
/// over locks() and commits(), with TransactionManagerOptions::node, and a SequenceManager over
/// sequences(). To close: the sessions, stop(), the replica, so that nobody waits for it
/// any more, the network, this.
class ClusterTransactions {
  public:
    ClusterTransactions(LeadershipSource& source, PeerNetwork& network, Replica& replica,
                        MvccStore& store, Runtime& runtime, ClusterTransactionsOptions options);
    ~ClusterTransactions();

    void start();
    /// Nothing is decided here, and nobody is asked, from here on.
    void stop();

    PeerHandler& handler() { return service_; }
    LockManager& locks() { return locks_; }
    /// For PeerService::kReadQuorum; nullptr unless in byzantine mode.
    PeerHandler* read_quorum() { return quorum_.get(); }
    CommitManager& commits() {
        return byzantine_ ? static_cast<CommitManager&>(*byzantine_) : commits_;
    }
    SequenceSource& sequences() { return sequences_; }
    /// Returns the leader with which this node has registered its locks; node 0 if there is none.
    Leadership registered_leader() { return client_.current(); }
    /// Begins shards and waits until that is in force; fails as aerolith::place_shards().
    Status place_shards(std::span<const ShardStart> starts, CancelToken& cancel);
    /// Changes who has which rows and waits until this node knows of it.
    Status place_rows(const PlacementOrder& order, CancelToken& cancel);

  private:
    static constexpr std::chrono::milliseconds kUpkeepEvery{50};

    void changed(const Leadership& leadership);
    void wake();

    LeadershipSource& source_;
    Runtime& runtime_;
    OriginRegistry origins_;
    LeaderService service_;
    LeaderClient client_;
    GatewayLocks locks_;
    GatewayCommits commits_;
    GatewaySequences sequences_;
    std::unique_ptr<ReadQuorum> quorum_;
    std::unique_ptr<ByzantineCommits> byzantine_;
    std::mutex mutex_;
    std::unique_ptr<Service> gateway_upkeep_;
    std::unique_ptr<Service> leader_upkeep_;
};

}  // namespace aerolith

#pragma once

#include <memory>

#include "cluster/cluster_administration.h"
#include "cluster/digests/digest_service.h"
#include "cluster/groups/leader_balance.h"
#include "cluster/groups/part_service.h"
#include "cluster/rpc/peer_traffic.h"
#include "txn/leader/cluster_transactions.h"
#include "txn/rows/node_rows.h"

namespace aerolith {

class ElectionLog;
class ShardMap;
class TlsPeerNetwork;
class TransactionManager;

struct ClusterNodeOptions {
    std::string data_directory;
    std::chrono::microseconds log_poll{50};
    /// What this node has applied of it; outlives the node.
    ShardMap* map = nullptr;
    /// From which on a shard is split; 0: never.
    std::uint64_t shard_bytes = 0;
    /// The same, in writes per second.
    std::uint64_t shard_writes = 0;
    /// For the state of large transactions; outlives the node.
    SpillSpace* spill = nullptr;
    /// See PartSizes::record; nothing: its default.
    std::optional<std::size_t> commit_record_bytes;
    CatalogHooks catalog;
    OnNotified notified;
    /// Answers what other nodes ask about this one's sessions; outlives the node.
    PeerHandler* sessions = nullptr;
    /// Runs parts of other nodes' plans; outlives the node.
    PeerHandler* fragments = nullptr;
    /// Before everything this node has is replaced by another node's state.
    std::function<void()> before_install;
    /// What an operator wants to know.
    std::function<void(Severity, const std::string&)> report;
    /// The process is to begin anew, and why. May be called again before it does.
    std::function<void(const std::string& why)> restart = [](const std::string&) {};
    /// From then on it is to do without what its store has; null: it stops instead.
    std::function<Status()> give_up_store;
    /// What a node on its own would take.
    DigestOptions digests;
};

/// What makes a node one of a cluster: its replica, the network to the others, who they are, and
/// transactions that whoever leads decides about.
class ClusterNode {
  public:
    static Result<std::unique_ptr<ClusterNode>> open(ClusterNodeOptions options, MvccStore& store,
                                                     LogStore& log, Runtime& runtime);
    ~ClusterNode();
    /// The sessions are gone. Nothing is decided or applied from here on.
    void stop();

    /// Of the first group, which has the catalog and what the cluster knows of itself.
    RaftReplica& replica() const { return groups_->system(); }
    ReplicaGroups& groups() { return *groups_; }
    ClusterTransactions& transactions() { return *transactions_; }
    DigestService& digests() { return *digests_; }
    NodeRows& rows() { return *rows_; }
    /// From now on this node gets the rows that it is to have. REQUIRES: they are read by the
    /// manager's transactions.
    void start_rows(TransactionManager& transactions, Runtime& runtime);
    ClusterMembership& membership() const { return *membership_; }
    ClusterAdministration administration() { return {*groups_, *membership_}; }
    const NodeConfiguration& configuration() const { return configuration_; }
    bool connected(RaftNode peer) const;
    /// The newest version of the cluster that the peer's program speaks; 0: not connected.
    std::uint32_t version_of(RaftNode peer) const;
    /// 0: nobody, or this node has no such group.
    RaftNode leader_of(std::uint64_t group) const;
    /// The other members that can be asked now.
    std::vector<RaftNode> connected_members() const;
    /// Returns the members that may run parts of this node's queries. There are none in byzantine
    /// mode, because a part's rows would be the word of a single node.
    std::vector<RaftNode> scan_helpers() const;
    PeerNetwork& network();
    std::map<RaftNode, PeerTraffic> traffic() const;
    /// See RaftReplica::receipt; waits for it, a little also for acknowledgements that it needs.
    Result<Receipt> receipt(RaftIndex index, CancelToken& cancel);
    /// The receipt of the transaction that last changed the row with the key, with the proof that
    /// it did. `table`: its name, for whoever reads the receipt. 42704: there is no such row, and
    /// none that was deleted lately; 55000: what proves it is not in memory any more; 54000: the
    /// transaction is too large.
    Result<Receipt> row_receipt(std::string_view key, std::string table, CancelToken& cancel);

  private:
    class RaftFrames;
    class Fetches;

    ClusterNode(ClusterNodeOptions options, NodeConfiguration configuration, MvccStore& store);
    /// Whoever may be in the cluster.
    std::vector<RaftNode> connected_peers() const;
    void follow_shard_map();
    DigestOptions digest_options();
    PlacementMembers placement_members() const;
    MembershipHost membership_host(Disk& disk);
    LogNeeds log_needs() const;
    /// The node begins anew in another mode.
    Status change_replication(const Replication& next, Disk& disk);
    Status open_groups(MvccStore& store, LogStore& log, Runtime& runtime);
    Status start(MvccStore& store, LogStore& log, Runtime& runtime);
    Result<std::string> writes_of_part(RaftReplica& group, const PartName& part,
                                       CancelToken& cancel);
    /// Adds the parts of the entry's transaction in which the row is.
    Status add_parts(RowProof& proof, std::string_view entry, CancelToken& cancel);
    Result<std::shared_ptr<NodeSignatures>> read_signatures(Disk& disk) const;

    ClusterNodeOptions options_;
    NodeConfiguration configuration_;
    MvccStore& store_;
    std::shared_ptr<NodeSignatures> signatures_;
    std::unique_ptr<TlsPeerNetwork> network_;
    std::unique_ptr<Fetches> fetches_;
    std::unique_ptr<NodeRows> rows_;
    std::unique_ptr<DigestService> digests_;
    std::unique_ptr<ElectionLog> elections_;
    std::unique_ptr<ReplicaGroups> groups_;
    std::unique_ptr<RaftFrames> frames_;
    std::unique_ptr<ClusterMembership> membership_;
    std::unique_ptr<PartService> parts_;
    std::unique_ptr<LeaderBalance> balance_;
    std::unique_ptr<ClusterTransactions> transactions_;
    std::unique_ptr<Service> upkeep_;
};

}  // namespace aerolith

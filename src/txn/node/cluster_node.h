#pragma once

#include <memory>

#include "cluster/digests/digest_service.h"
#include "cluster/membership/cluster_manager.h"
#include "cluster/rpc/peer_traffic.h"
#include "txn/node/cluster_transactions.h"
#include "txn/rows/node_rows.h"

namespace aerolith {

class TenantRegistry;

class ElectionLog;
class EnrolmentService;
class ShardMap;
class TlsPeerNetwork;
class TransactionManager;

struct ClusterNodeOptions {
    std::string data_directory;
    std::chrono::microseconds log_poll{50};
    /// This node's applied copy of the shard map. Must outlive the node.
    ShardMap* map = nullptr;
    /// The size at which a shard is split; 0 disables splitting by size.
    std::uint64_t shard_bytes = 0;
    /// The rate in writes per second at which a shard is split; 0 disables splitting by load.
    std::uint64_t shard_writes = 0;
    /// Temporary disk space for the state of large transactions. Must outlive the node.
    SpillSpace* spill = nullptr;
    CatalogHooks catalog;
    OnNotified notified;
    /// Handles requests from other nodes about this node's sessions. Must outlive the node.
    PeerHandler* sessions = nullptr;
    /// Executes query plan fragments for other nodes. Must outlive the node.
    PeerHandler* fragments = nullptr;
    /// Finds the tenants for which other nodes read rows. Must outlive the node.
    TenantRegistry* tenants = nullptr;
    /// Called before this node's data is replaced by a snapshot from another node.
    std::function<void()> before_install;
    /// Writes a message to the server log.
    std::function<void(Severity, const std::string&)> report;
    /// Requests a restart of the server process, with the reason. May be called again before the restart happens.
    std::function<void(const std::string& why)> restart = [](const std::string&) {};
    /// Marks the local store as corrupt, so that the node discards it at the next start. If this is empty, the node
    /// stops when it detects corruption.
    std::function<Status()> mark_store_corrupt;
    /// The options for checksumming the rows (see DigestService), as in single-node mode. The node adds the
    /// cluster-specific ones.
    DigestOptions digests;
};

/// The cluster components of a node: its Raft replicas, the peer network, cluster membership, and transactions
/// coordinated by the leader.
class ClusterNode {
  public:
    /// Reads the node's identity from the data directory, opens its Raft groups, and starts the peer network and
    /// background services.
    static Result<std::unique_ptr<ClusterNode>> open(ClusterNodeOptions options, MvccStore& store,
                                                     LogStore& log, Runtime& runtime);
    ~ClusterNode();
    /// Stops coordinating transactions and applying log entries. REQUIRES: all sessions have ended.
    void stop();

    /// Returns the replica of the system group, which stores the catalog and the cluster metadata.
    RaftReplica& replica() const { return groups_->system(); }
    ReplicaGroups& groups() { return *groups_; }
    ClusterTransactions& transactions() { return *transactions_; }
    DigestService& digests() { return *digests_; }
    NodeRows& rows() { return *rows_; }
    /// Starts to report the oldest snapshot of `transactions` to the other nodes.
    void start_rows(TransactionManager& transactions, Runtime& runtime);
    ClusterMembership& membership() const { return manager_->membership(); }
    /// `is_operator` specifies whether the caller may approve changes in this node's name.
    ClusterAdministration administration(bool is_operator = false) {
        return manager_->administration(is_operator);
    }
    EnrolmentService& enrolment() { return *enrolment_; }
    const NodeConfiguration& configuration() const { return configuration_; }
    /// Returns the path of the certificate of the cluster's authority.
    std::string authority_file() const {
        return NodeIdentity(options_.data_directory).authority_file();
    }
    bool connected(RaftNode peer) const;
    /// Returns the newest cluster version that the peer's binary supports, or 0 if the peer is not connected.
    std::uint32_t version_of(RaftNode peer) const;
    /// Returns the leader of the Raft group, or 0 if no leader is known or this node has no such group.
    RaftNode leader_of(std::uint64_t group) const;
    /// Returns the other cluster members that are currently connected.
    std::vector<RaftNode> connected_members() const;
    /// Returns the nodes that may run plan fragments of this node's queries. There are none in byzantine mode, because
    /// the result of a fragment would have to be trusted from a single node.
    std::vector<RaftNode> scan_helpers() const;
    PeerNetwork& network();
    std::map<RaftNode, PeerTraffic> traffic() const;
    /// Returns a receipt: a proof, verifiable offline, that the entry at `index` is in the log. Waits up to a few
    /// seconds for the signed acknowledgements that the proof needs.
    Result<Receipt> receipt(RaftIndex index, CancelToken& cancel);
    /// Returns a receipt (a proof, verifiable offline) of the transaction that last changed the row at `key` and of
    /// that write. `table` is the table name to show in the receipt. Fails with 42704 if the row neither exists nor was
    /// deleted recently, 55000 if the log entries for the proof are no longer in memory, and 54000 if the transaction
    /// is too large.
    Result<Receipt> row_receipt(std::string_view key, std::string table, CancelToken& cancel);

  private:
    class RaftFrames;
    class Fetches;

    ClusterNode(ClusterNodeOptions options, NodeConfiguration configuration, MvccStore& store);
    /// Returns all connected nodes that may belong to the cluster, including those not yet known as members.
    std::vector<RaftNode> connected_peers() const;
    void follow_shard_map();
    DigestOptions digest_options();
    void pin_keys(MemberKeys keys);
    MembershipHost membership_host(Disk& disk);
    /// Persists the new replication mode and requests a restart, which activates it.
    Status change_replication(const Replication& next, Disk& disk);
    Status open_groups(MvccStore& store, LogStore& log, Runtime& runtime);
    Status start(MvccStore& store, LogStore& log, Runtime& runtime);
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
    std::unique_ptr<ClusterManager> manager_;
    std::unique_ptr<EnrolmentService> enrolment_;
    std::unique_ptr<ClusterTransactions> transactions_;
};

}  // namespace aerolith

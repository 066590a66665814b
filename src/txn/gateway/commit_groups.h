#pragma once

#include "cluster/state/group_decisions.h"
#include "txn/gateway/catalog_lease.h"
#include "txn/gateway/gateway_commits.h"
#include "txn/gateway/group_rows.h"
#include "txn/gateway/member_reads.h"
#include "txn/gateway/reference_groups.h"
#include "txn/group_leader/group_leader.h"

namespace aerolith {

class TenantRegistry;

/// The CommitRequest::log_index of a commit that has no entry in the system group's log.
inline constexpr std::uint64_t kLoggedInCommitGroups = UINT64_MAX;

class GroupLocks;

struct CommitGroupsHost {
    GroupLayout layout;
    GroupGuard disabled;
    FindReplica find;
    std::function<std::vector<RaftNode>()> members;
    MvccStore& store;
    PeerNetwork& network;
    Runtime& runtime;
    SpillSpace* spill;  ///< nullptr keeps all row locks in memory
    // This node's access to the system group
    LeaderClient& system;
    SnapshotBatcher& snapshots;
    GatewayLocks& locks;
    GatewayCommits& commits;
    const ShardMap& map;
    std::uint64_t shard_writes = 0;  ///< see ClusterTransactionsOptions
    CommitManager* byzantine =
        nullptr;  ///< replaces `commits` in byzantine mode, and is otherwise nullptr
    CatalogHooks catalog{};
    std::uint64_t calls_before_lease = 0;  ///< see ClusterTransactionsOptions
    OnNotified notified{};
    TenantRegistry* tenants = nullptr;

    CommitManager& system_commits() const { return byzantine ? *byzantine : commits; }
    /// Returns a timestamp that includes every acknowledged commit, and is visible on this node.
    Result<Timestamp> snapshot(CancelToken& cancel) const {
        return system_commits().snapshot(cancel);
    }
    /// Like snapshot(), for use on other nodes too. Renews the catalog lease.
    Result<OracleTime> now(CancelToken& cancel) const;
};

/// A node's access to the commit groups (docs/internals/cross-group-commit.md), and the state that its own transactions
/// share. The GroupService serves the groups that the node leads. Thread-safe.
class CommitGroups {
  public:
    using FindLeader = std::function<std::shared_ptr<GroupLeader>(GroupId)>;
    /// `own` serves the requests to this node, and `find_leader` implements leader(). The constructor calls neither.
    CommitGroups(CommitGroupsHost host, PeerHandler& own, FindLeader find_leader);

    const CommitGroupsHost& host() const { return host_; }
    GroupClient& client() { return client_; }
    GroupRows& rows() { return rows_; }
    GroupRoutes& routes() { return routes_; }
    MemberQuorum& quorum() { return quorum_; }
    MemberReads& member_reads() { return member_reads_; }
    CatalogLease& catalog_lease() { return catalog_lease_; }
    ReferenceGroups& references() { return references_; }
    /// Counts the statements of this node that began without a snapshot from the oracle.
    std::atomic<std::uint64_t>& point_statements() { return point_statements_; }
    /// Counts those of them that had to run again; see Transaction::with_provisional_reads().
    std::atomic<std::uint64_t>& read_restarts() { return read_restarts_; }
    /// Returns for how long the slowest group has not resolved the newest timestamps; 0 until each group has reported one.
    std::chrono::microseconds resolved_lag();
    /// Records the time for resolved_lag() if all groups have resolved the newest timestamp. Call it periodically.
    void update_resolved_lag();
    /// Waits briefly until the shards that begin at `starts` are in their groups, so that a new table gets there before
    /// its rows. Longer moves continue in the background.
    Status await_moves(std::span<const ShardStart> starts, CancelToken& cancel);
    /// Returns nullptr unless this node leads the group.
    std::shared_ptr<GroupLeader> leader(GroupId group) const { return find_leader_(group); }

    /// Registers a transaction of this node. Leaders keep its locks until end_transaction(), and other threads
    /// may call GroupLocks::report() until then.
    GlobalTransactionId begin_transaction(GroupLocks& locks);
    void end_transaction(GlobalTransactionId id);
    /// Returns the numbers of the transactions that run at `gateway`. Fails if it does not answer.
    Result<ListRunningTransactions::Answer> running_at(RaftNode gateway, CancelToken& cancel);
    /// Returns the row locks of the groups that answer.
    ListKeyLocks::Answer list_locks(bool only_waiting, CancelToken& cancel);

    // --- This node's running transactions, for the leaders
    std::size_t count_running();
    ListRunningTransactions::Answer running();
    /// Answers ReportLocks.
    std::string report_locks(GroupId group);
    /// Answers an encoded RecallLease.
    Result<std::string> return_lease(GroupId group, std::string_view fields);

  private:
    const CommitGroupsHost host_;
    const FindLeader find_leader_;
    GroupClient client_;
    GroupRoutes routes_{host_.layout, client_, host_.system};
    MemberQuorum quorum_{*this};
    MemberReads member_reads_{*this};
    GroupRows rows_;
    CatalogLease catalog_lease_;
    ReferenceGroups references_{host_};
    std::atomic<std::uint64_t> point_statements_{0}, read_restarts_{0};
    std::atomic<std::int64_t> all_resolved_at_{0};  // wall microseconds

    std::mutex mutex_;
    std::map<std::uint64_t, GroupLocks*> running_;
    std::uint64_t next_number_;
};

/// A transaction in the system group that belongs to no session. Its locks are released when it is destroyed.
class SystemLockOwner : public LockOwner {
  public:
    explicit SystemLockOwner(LockManager& locks) : LockOwner(0), locks_(locks) {
        locks.attach(*this);
    }
    ~SystemLockOwner() {
        locks_.end_transaction(*this);
        locks_.detach(*this);
    }

  private:
    LockManager& locks_;
};

/// Commits the writes, and waits until this node has applied them.
Status commit_in_system_group(const CommitGroupsHost& host, LockOwner& owner,
                              WriteTransactionBuilder writes, CancelToken& cancel);

/// Returns the key, in system index 30, of the row that is the system group's vote for the commit with this name.
inline std::string system_vote_key(std::string_view name) {
    return std::string(kVoteIndexPrefix).append(name);
}

}  // namespace aerolith

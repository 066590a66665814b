#pragma once

#include "cluster/rpc/state_sender.h"
#include "txn/gateway/catalog_lease.h"
#include "txn/gateway/gateway_commits.h"
#include "txn/gateway/group_rows.h"
#include "txn/gateway/member_reads.h"
#include "txn/gateway/reference_groups.h"
#include "txn/group_service/commit_stamper.h"
#include "txn/group_service/oracle_poller.h"
#include "txn/group_service/shard_mover.h"
#include "txn/journal/journal_announcer.h"
#include "txn/journal/journals.h"
#include "txn/placement/write_load.h"

namespace aerolith {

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

    CommitManager& system_commits() const { return byzantine ? *byzantine : commits; }
    /// Returns a timestamp that includes every acknowledged commit, and is visible on this node.
    Result<Timestamp> snapshot(CancelToken& cancel) const {
        return system_commits().snapshot(cancel);
    }
    /// Like snapshot(), for use on other nodes too. Renews the catalog lease.
    Result<OracleTime> now(CancelToken& cancel) const;
};

/// A node's part in the commit groups (docs/internals/cross-group-commit.md): the groups that it leads, and the state
/// that its own transactions share. Handles PeerService::kGroups. Thread-safe.
class CommitGroups final : public PeerHandler {
  public:
    explicit CommitGroups(CommitGroupsHost host);
    void start();
    /// REQUIRES: the LeaderClient has been stopped.
    void stop();
    /// Reports that the leader of a group, or the shard map, may have changed. Does not block.
    void wake();

    const CommitGroupsHost& host() const { return host_; }
    GroupClient& client() { return client_; }
    GroupRows& rows() { return rows_; }
    GroupRoutes& routes() { return routes_; }
    MemberQuorum& quorum() { return quorum_; }
    CatalogLease& catalog_lease() { return catalog_lease_; }
    ReferenceGroups& references() { return references_; }
    Journals& journals() { return journals_; }
    /// Counts the statements of this node that began without a snapshot from the oracle.
    std::atomic<std::uint64_t>& point_statements() { return point_statements_; }
    /// Counts those of them that had to run again; see Transaction::with_provisional_reads().
    std::atomic<std::uint64_t>& read_restarts() { return read_restarts_; }
    /// Returns for how long the slowest group has not resolved the newest timestamps; 0 until each group has reported one.
    std::chrono::microseconds resolved_lag();
    /// Waits briefly until the shards that begin at `starts` are in their groups, so that a new table gets there before
    /// its rows. Longer moves continue in the background.
    Status await_moves(std::span<const ShardStart> starts, CancelToken& cancel);
    /// Returns nullptr unless this node leads the group.
    std::shared_ptr<GroupLeader> leader(GroupId group);

    /// Asks the other nodes to transfer no more leaderships to this one.
    void announce_shutdown();
    /// Returns whether `node` has announced its shutdown, and has not been disconnected for long.
    bool is_shutting_down(RaftNode node);
    /// Waits, for a limited time, until the successors of this node's former leaders have inherited their row locks.
    void await_lock_inheritance();

    /// Registers a transaction of this node. Leaders keep its locks until end_transaction(), and other threads
    /// may call GroupLocks::report() until then.
    GlobalTransactionId begin_transaction(GroupLocks& locks);
    void end_transaction(GlobalTransactionId id);
    /// Returns the numbers of the transactions that run at `gateway`. Fails if it does not answer.
    Result<ListRunningTransactions::Answer> running_at(RaftNode gateway, CancelToken& cancel);
    /// Returns the row locks of the groups that answer.
    ListKeyLocks::Answer list_locks(bool only_waiting, CancelToken& cancel);

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode node) override;

  private:
    std::vector<std::shared_ptr<GroupLeader>> leaders();
    /// Creates and ends the GroupLeaders. Returns the time after which to call it again.
    std::chrono::milliseconds follow_leaderships();
    Status follow_leadership(GroupId group);
    Status publish_resolved();
    /// Returns whether this node has had transactions or point statements since the last call.
    bool poll_activity();
    /// Wakes an element of services_, unless they have been stopped.
    void wake_service(std::size_t position);
    /// Returns whether to continue at once.
    bool move_shards();
    void announce_record(RaftNode to, const JournalGrew& message);
    void receive_announcement(const JournalGrew& message);
    /// Answers MeasureKeys (slice_loads.cpp).
    Result<std::string> serve_measurement(GroupLeader& leader, std::string_view body);

    /// Returns nullopt for a request that is the same in all modes (group_service/checked_requests.cpp).
    std::optional<Result<std::string>> serve_in_byzantine_mode(GroupMessage kind, GroupId group,
                                                               std::string_view body,
                                                               CancelToken& cancel);
    // --- lock_inheritance.cpp
    /// Returns the gateways whose locks `next` could not get.
    Result<std::set<RaftNode>> inherit_locks(GroupLeader& next);
    /// Like inherit_locks(), from the gateways.
    Result<std::set<RaftNode>> collect_locks(GroupLeader& next, RaftNode predecessor);
    /// Answers ReportLocks.
    std::string report_locks(GroupId group);
    /// Returns the replies of the nodes that answer.
    std::map<RaftNode, std::string> ask_live_nodes(std::vector<RaftNode> nodes,
                                                   const std::string& request);
    /// Serves an encoded InheritLocks from the current or former leader that it names. Fails if there is none.
    Result<std::string> hand_over_locks(GroupId group, std::string_view fields,
                                        CancelToken& cancel);
    void expire_former_leaders();

    // --- index_leases.cpp
    void recall_leases();
    /// Answers an encoded RecallLease.
    Result<std::string> return_lease(GroupId group, std::string_view fields);

    // --- group_repair.cpp
    Result<std::string> serve_repair(GroupMessage kind, GroupId group, std::string_view body,
                                     CancelToken& cancel);
    std::shared_ptr<GroupLeader> leader_in_repair(GroupId group);

    // --- group_recovery.cpp
    void recover_transactions();
    Status recover_commit(GroupLeader& leader, const PendingCommit& commit, bool has_ended);
    Status forget_outcomes();

    const CommitGroupsHost host_;
    GroupClient client_;
    GroupRoutes routes_{host_.layout, client_, host_.system};
    MemberQuorum quorum_{*this};
    MemberReads member_reads_{*this};
    GroupRows rows_;
    CatalogLease catalog_lease_;
    ReferenceGroups references_{host_};
    Journals journals_{host_.store, this};
    JournalAnnouncer announcer_{std::bind_front(&CommitGroups::announce_record, this)};
    std::atomic<std::uint64_t> point_statements_{0}, read_restarts_{0};
    std::atomic<std::int64_t> all_resolved_at_{0};  // wall microseconds
    // Used by publish_resolved()
    OraclePoller oracle_{host_};
    std::uint64_t polled_statements_ = 0;
    struct Publication {
        ResolvedTimestamp resolved;
        StateSender to_outsiders{std::chrono::seconds(10), StateSender::kFewChanges};
    };
    std::map<GroupId, Publication> published_;
    CancelToken stopping_;
    WriteLoad load_{host_.shard_writes};  // of the groups that this node leads
    CommitStamper stamper_;
    std::atomic<std::uint64_t> flushes_wanted_{0}, flushes_done_{0};  // for MeasureKeys::flushes
    std::map<RaftNode, Deadline>
        silent_gateways_;  // when each loses its locks; used by recover_transactions()

    std::mutex mutex_;
    std::map<GroupId, std::shared_ptr<GroupLeader>> leaders_;
    /// These serve only the requests of the repair, because their groups may claim the keys of others.
    std::map<GroupId, std::shared_ptr<GroupLeader>> leaders_in_repair_;
    struct FormerLeader {
        std::shared_ptr<GroupLeader> leader;
        Deadline kept_until;
    };
    /// A group can have several: if a leader fails to log its identity, its predecessor is asked again.
    std::multimap<GroupId, FormerLeader> former_leaders_;
    std::map<RaftNode, Deadline> shutting_down_;  // when each announcement expires
    std::map<std::uint64_t, GroupLocks*> running_;
    std::uint64_t next_number_;
    std::vector<std::unique_ptr<Service>>
        services_;  // the first two run `stamper_` and recall_leases()
    std::vector<Service*> woken_by_changes_;
    std::uint64_t tracked_store_ =
        UINT64_MAX;  // MvccStore::replacements(); used by follow_leadership()
    std::map<GroupId, ShardMover> movers_;  // used by move_shards()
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
    return std::string("\0\0\0\x1e", 4).append(name);
}

}  // namespace aerolith

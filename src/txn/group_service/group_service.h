#pragma once

#include "cluster/rpc/state_sender.h"
#include "txn/byzantine/cuts.h"
#include "txn/byzantine/decisions.h"
#include "txn/gateway/commit_groups.h"
#include "txn/group_service/commit_stamper.h"
#include "txn/group_service/oracle_poller.h"
#include "txn/group_service/shard_mover.h"
#include "txn/journal/journal_announcer.h"
#include "txn/journal/journals.h"
#include "txn/placement/write_load.h"

namespace aerolith {

/// Runs the leaders of the commit groups that this node leads (docs/internals/cross-group-commit.md), and their
/// background work. Handles PeerService::kGroups. Thread-safe.
class GroupService final : public PeerHandler {
  public:
    explicit GroupService(CommitGroupsHost host);
    void start();
    /// REQUIRES: the LeaderClient has been stopped.
    void stop();
    /// Reports that the leader of a group, or the shard map, may have changed. Does not block.
    void wake();

    CommitGroups& groups() { return groups_; }
    Journals& journals() { return journals_; }
    /// Returns nullptr unless this node leads the group.
    std::shared_ptr<GroupLeader> leader(GroupId group);

    /// Asks the other nodes to transfer no more leaderships to this one.
    void announce_shutdown();
    /// Returns whether `node` has announced its shutdown, and has not been disconnected for long.
    bool is_shutting_down(RaftNode node);
    /// Waits, for a limited time, until the successors of this node's former leaders have inherited their row locks.
    void await_lock_inheritance();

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
    /// Answers MeasureKeys.
    Result<std::string> serve_measurement(GroupLeader& leader, std::string_view body);

    /// Returns nullopt for a request that is the same in all modes (checked_requests.cpp).
    std::optional<Result<std::string>> serve_in_byzantine_mode(RaftNode from, GroupMessage kind,
                                                               GroupId group, std::string_view body,
                                                               CancelToken& cancel);
    Result<std::string> serve_join_cut(RaftNode from, GroupId group, std::string_view body,
                                       CancelToken& cancel);
    // --- lock_transfers.cpp
    /// Returns the gateways whose locks `next` could not get.
    Result<std::set<RaftNode>> inherit_locks(GroupLeader& next);
    /// Like inherit_locks(), from the gateways.
    Result<std::set<RaftNode>> collect_locks(GroupLeader& next, RaftNode predecessor);
    /// Returns the replies of the nodes that answer.
    std::map<RaftNode, std::string> ask_live_nodes(std::vector<RaftNode> nodes,
                                                   const std::string& request);
    /// Serves an encoded InheritLocks from the current or former leader that it names. Fails if there is none.
    Result<std::string> hand_over_locks(GroupId group, std::string_view fields,
                                        CancelToken& cancel);
    void expire_former_leaders();
    void recall_leases();

    // --- repair_requests.cpp
    Result<std::string> serve_repair(GroupMessage kind, GroupId group, std::string_view body,
                                     CancelToken& cancel);
    std::shared_ptr<GroupLeader> leader_in_repair(GroupId group);

    // --- group_recovery.cpp
    void recover_transactions();
    Status recover_commit(GroupLeader& leader, const PendingCommit& commit, bool has_ended);
    Status forget_outcomes();

    CommitGroups groups_;
    const CommitGroupsHost& host_ = groups_.host();
    Journals journals_{host_.store, &groups_};
    JournalAnnouncer announcer_{std::bind_front(&GroupService::announce_record, this)};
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
    std::map<GroupId, ClaimFencer> fencers_;  // used only by recover_transactions()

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
    std::map<GroupId, CutMaker>
        cut_makers_;  // never erased, because callers use them without the mutex
    std::map<RaftNode, Deadline> shutting_down_;  // when each announcement expires
    std::vector<std::unique_ptr<Service>>
        services_;  // the first two run `stamper_` and recall_leases()
    std::vector<Service*> woken_by_changes_;
    std::uint64_t tracked_store_ =
        UINT64_MAX;  // MvccStore::replacements(); used by follow_leadership()
    std::map<GroupId, ShardMover> movers_;  // used by move_shards()
};

}  // namespace aerolith

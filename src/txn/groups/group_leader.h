#pragma once

#include "cluster/commands/group_commit.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/state/state_names.h"
#include "txn/groups/prepared_holds.h"

namespace aerolith {

/// The state of a commit group's leader: row locks and pending commits. It ends with the Raft term, or when a proposal
/// fails; its successor starts from the log. Requests then fail with 57P03. Thread-safe.
class GroupLeader : public std::enable_shared_from_this<GroupLeader> {
  public:
    struct Host {
        MvccStore& store;
        GroupLayout layout;
        GroupGuard disabled;
        std::function<void()>
            request_timestamps;  ///< schedules take_unstamped() and stamp(); must not block
    };
    GroupLeader(Host host, std::shared_ptr<RaftReplica> replica, RaftTerm term)
        : host_(std::move(host)), replica_(std::move(replica)), term_(term) {}

    /// Waits for all earlier proposals, and restores the prepared commits. Before serving requests, the caller must
    /// then pass a new timestamp to advance(). REQUIRES: end() was called on the predecessor.
    Status recover(CancelToken& cancel);
    void end();
    bool is_current() const;
    GroupId group() const { return replica_->group(); }

    // --- Requests. Each waits for at most kGroupWaitSlice.
    Result<LockKeys::Answer> serve(const LockKeys& request, CancelToken& cancel);
    Result<ReadGroupRows::Answer> serve(const ReadGroupRows& request, CancelToken& cancel);
    Result<ListKeyLocks::Answer> serve(const ListKeyLocks& request, CancelToken& cancel);
    Result<GroupVote> serve(const RequestGroupVote& request, CancelToken& cancel) {
        return vote(request, Deadline::after(kGroupWaitSlice), cancel);
    }
    /// Starts to decide the vote, and waits for it until `deadline`.
    Result<GroupVote> vote(const RequestGroupVote& request, Deadline deadline, CancelToken& cancel);
    /// Logs the outcome of a prepared commit. Does not block.
    void resolve(const ResolveCommit& outcome);

    // --- Background work
    /// Returns the commits that need a timestamp, which must be requested after this call.
    std::vector<PendingCommitPtr> take_unstamped();
    /// Logs the commit at `time`. Withdraws it instead if it has expired, or if no element of `epochs` covers its table
    /// locks. REQUIRES: the timestamps of the logged commits ascend.
    void stamp(const PendingCommitPtr& commit, OracleTime time, std::span<const LockEpoch> epochs);
    /// Returns the resolved timestamp, given that the oracle has issued `now`. Fails without the leader lease.
    Result<ResolvedTimestamp> advance(OracleTime now);
    /// Returns the transactions that have had locks or a pending commit for some time.
    std::vector<GlobalTransactionId> old_transactions();
    /// Returns the transaction's commit if it is prepared, otherwise nullptr. The caller may read its `id` and `share`.
    PendingCommitPtr prepared(GlobalTransactionId id);
    /// Releases the transaction's locks, unless it is committing.
    void drop_locks(GlobalTransactionId id);
    /// Erases the oldest votes if they precede `period`; see CommitId::period_of().
    void forget_votes_before(std::string_view period);

  private:
    using Lock = std::unique_lock<std::mutex>;
    // The first bytes of the names of the group's records
    static constexpr char kPrepareRecord[] = "p", kVoteRecord[] = "v", kLockRecord[] = "l",
                          kHoldRecord[] = "h";

    bool guards(GroupGuard guard) const { return host_.disabled != guard; }
    Status check_lease() const;
    void undo_grant(const LockKeys& request);
    Result<bool> reads_are_unchanged(const CommitShare& share);
    /// Returns the name of the record with the timestamp of the last commit that locked `key` without writing it. Many
    /// keys share a record.
    static std::string lock_record(std::string_view key);
    template <class T>
    Result<std::optional<T>> read_record(std::string_view name) {
        std::string value;
        if (!TRY(host_.store.get_state(state_names::group_record(group(), name), value)))
            return std::optional<T>();
        return std::optional(TRY(decode_group_fields<T>(value)));
    }

    // --- REQUIRES: mutex_ is held.
    /// Waits, without the mutex, for progress of `commit`. Returns false after the deadline or a cancellation.
    static bool await(Lock& lock, PendingCommit& commit, Deadline deadline, CancelToken& cancel);
    Status recover_holds();
    ResolvedTimestamp resolved_at(Timestamp issued);
    bool has_pending_write(std::string_view key) const;
    Result<bool> may_relock(const KeyLock& lock);
    /// Grants the remaining locks of the request. Returns false if the request has to wait.
    Result<bool> try_lock(KeyLockTable::Holder& holder, const LockKeys& request);
    PendingCommit* find_conflict(const PendingCommit& commit) const;
    /// Marks the keys as pending and validates the reads. Returns false if locks are missing.
    bool admit(Lock& lock, const PendingCommitPtr& commit, const HeldKeyLocks& held);
    void refuse(const PendingCommitPtr& commit, GroupVote::Kind reason);
    /// Logs the final vote, with the rows if it is kAccepted, and then releases the keys.
    void conclude(const PendingCommitPtr& commit, GroupVote vote, GroupCommit entry);
    /// `applied` runs with mutex_ held.
    void propose(const GroupCommit& entry, std::function<void()> applied);

    const Host host_;
    const std::shared_ptr<RaftReplica> replica_;
    const RaftTerm term_;
    const std::uint64_t replacements_ = host_.store.replacements();
    std::atomic<bool> ended_{false};

    std::mutex mutex_;
    KeyLockTable locks_;
    PreparedHolds holds_{locks_};
    std::map<GlobalTransactionId, PendingCommitPtr> pending_;
    std::vector<PendingCommitPtr> unstamped_;
    OracleTime newest_;  // at or above every applied commit
    Timestamp issued_;   // the newest timestamp that a reader has reported
    std::string forgotten_before_;
};

}  // namespace aerolith

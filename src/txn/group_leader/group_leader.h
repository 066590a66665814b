#pragma once

#include "cluster/commands/group_commit.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/state/state_names.h"
#include "txn/group_leader/lock_inheritance.h"
#include "txn/group_leader/pending_commits.h"
#include "txn/group_leader/prepared_holds.h"
#include "txn/group_leader/staged_handover.h"
#include "txn/group_leader/staged_writes.h"
#include "txn/local_rows/span_versions.h"
#include "txn/protocol/repair_messages.h"

namespace aerolith {

/// The state of a commit group's leader: row locks and pending commits. It ends with the Raft term, or when a proposal
/// fails; its successor starts from the log. Requests then fail with 57P03. Thread-safe.
class GroupLeader : public std::enable_shared_from_this<GroupLeader> {
  public:
    struct Host {
        MvccStore& store;
        GroupGuard disabled;
        /// Performs or schedules take_unstamped() and stamp(). Called without the mutex. It may block briefly if `may_wait`.
        std::function<void(bool may_wait)> request_timestamps;
        std::function<void()>
            request_recalls;  ///< schedules due_leases() and end_lease(); must not block
        SpillSpace* spill;    ///< nullptr keeps all locks in memory
        std::uint64_t min_ingested_bytes;  ///< staged writes of this size become table files
        /// Reports that a commit has written to the journal. Must neither block nor call the leader.
        std::function<void(JournalKind, OracleTime)> recorded;
        std::function<Timestamp()> system_commit;  ///< returns LeaderClient::applied()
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
    Result<ReadCurrentRow::Answer> serve(const ReadCurrentRow& request, CancelToken& cancel);
    Result<ListKeyLocks::Answer> serve(const ListKeyLocks& request, CancelToken& cancel);
    Result<SpanSet> serve(const ListOwnedKeys& request, CancelToken& cancel);
    Result<bool> serve(const StageHandover& request, CancelToken& cancel);
    Result<bool> serve(const AdoptKeys& request, CancelToken& cancel);
    Result<GroupVote> serve(const RequestGroupVote& request, CancelToken& cancel) {
        return vote(request, Deadline::after(kGroupWaitSlice), cancel);
    }
    /// Starts to decide the vote, and waits for it until `deadline`. If `younger` is not null, it receives the ID of a
    /// younger prepared commit that blocks the request, and the call returns kUndecided at once.
    Result<GroupVote> vote(const RequestGroupVote& request, Deadline deadline, CancelToken& cancel,
                           std::optional<CommitId>* younger = nullptr);
    /// Logs the outcome of a prepared commit. Does not block.
    void resolve(const ResolveCommit& outcome);
    /// Logs the outcomes of the announced commits whose table files this node has written. Call it periodically.
    void resolve_announced();

    // --- Large transactions (group_leader_staging.cpp)
    Result<StageWrites::Answer> serve(const StageWrites& request, CancelToken& cancel);
    Result<bool> serve(const FinishCommit& request, CancelToken& cancel);

    // --- Leases (index_leases.cpp)
    std::vector<RecallLease> due_leases();
    /// Applies a gateway's answer, unless that lease has ended meanwhile.
    void end_lease(const RecallLease& recalled, const LeasedKeyLocks& returned);

    // --- Leadership changes (lock_inheritance.cpp)
    /// Returns the last leader that may have served requests, if any. REQUIRES: recover() has succeeded.
    Result<std::optional<LeaderIdentity>> predecessor();
    /// Makes this leader the predecessor of the next one, and records that the gateways `revoked` have lost the locks
    /// that were granted up to `now`. Must precede the first request.
    Status log_identity(const std::set<RaftNode>& revoked, Timestamp now, CancelToken& cancel);
    Result<InheritLocks::Answer> serve(const InheritLocks& request, CancelToken& cancel);
    /// Returns whether no earlier leader has released the locks that `gateway` reports.
    Result<bool> is_intact(RaftNode gateway, const ReportLocks::Claim& claim);
    /// Like drop_locks(), for a transaction that may still be running. Logs the loss first, so that no later leader
    /// restores the locks. Does not block.
    void revoke_locks(GlobalTransactionId id);
    /// Takes over the locks that the direct predecessor had. REQUIRES: no request has been served.
    Status inherit(const InheritLocks::Answer& holders);
    /// Returns whether another node leads the group, and has yet to inherit row locks from this leader.
    bool awaits_inheritance();

    // --- The repair of a lost quorum (group_leader_repair.cpp)
    /// Logs that no transaction keeps or regains a row lock from before `now`.
    Status discard_earlier_locks(Timestamp now, CancelToken& cancel);
    Result<ReadOwnership::Answer> serve(const ReadOwnership& request, CancelToken& cancel);
    Result<bool> serve(const CorrectOwnership& request, CancelToken& cancel);

    // --- Byzantine mode (group_leader_checked.cpp)
    /// Returns whether the members check the group's entries. resolve() then does nothing.
    bool is_checked() const { return is_checked_; }
    /// Starts or ends the checks to match the replication mode, once no commit is pending. New commits wait for that.
    void follow_mode();
    /// Logs the outcome that the system group's commit `at` has decided for a prepared() commit. Does not block.
    void log_decision(const PendingCommitPtr& commit, bool commits, Timestamp at);

    // --- Background work
    /// Returns the commits that need a timestamp, which must be requested after this call.
    std::vector<PendingCommitPtr> take_unstamped();
    /// Logs the commit at `time`. Withdraws it instead if it has expired, or if no element of `epochs` covers its table
    /// locks. REQUIRES: the timestamps of the logged commits ascend.
    void stamp(const PendingCommitPtr& commit, OracleTime time, std::span<const LockEpoch> epochs);
    /// Replaces stamp() for a commit whose certification has failed.
    void refuse_uncertified(const PendingCommitPtr& commit);
    /// Returns the resolved timestamp, given that the oracle has issued `now`. Fails without the leader lease.
    Result<ResolvedTimestamp> advance(OracleTime now);
    /// Returns the transactions that have staged writes, or have had locks or a pending commit for some time.
    std::vector<GlobalTransactionId> old_transactions();
    /// Returns the transaction's commit if it is prepared, otherwise nullptr. The caller may read its `id` and `share`.
    PendingCommitPtr prepared(GlobalTransactionId id);
    /// Releases the locks of a transaction that has ended, and erases its staged writes, unless it is committing.
    void drop_locks(GlobalTransactionId id);
    /// Erases the oldest votes if they precede `period`; see CommitId::period_of().
    void forget_votes_before(std::string_view period);

    // --- Prepared transactions that have ended without this group (prepared_holds.cpp)
    /// Returns PreparedHolds::all().
    std::map<std::string, GlobalTransactionId> prepared_holds();
    /// Logs the release of the locks, unless `holder` no longer has them or a pending commit names the same ID. Later
    /// holders see the commits up to `ended`.
    void release_hold(const std::string& id, GlobalTransactionId holder, OracleTime ended);

    // --- Handovers (group_leader_moves.cpp). Only the ShardMover calls these.
    GroupOwnership ownership();
    /// Returns the highest AdoptKeys::map_index. An older shard map would send the adopted keys back.
    RaftIndex map_index();
    /// Makes a leading part of `span` the outgoing keys, unless transactions keep using its first key. Returns the key
    /// at which to continue. Fails with 57P03 while another handover is under way. If that part has no rows, the spans
    /// of `others` that have none either and are not in use go with it.
    Result<std::string> release(const KeySpan& span, const SpanSet& others, GroupId recipient,
                                CancelToken& cancel);
    /// Returns the request for the recipient. Fails with 57P03 if there are no outgoing keys.
    Result<AdoptKeys> export_outgoing();
    /// Erases the outgoing rows. REQUIRES: the recipient has adopted them, or is lost. In byzantine mode, fails with 57P03
    /// unless `signatures` prove the adoption.
    Status forget_outgoing(std::vector<HandoverSignature> signatures, CancelToken& cancel);

    /// The first bytes of the names of the group's records
    static constexpr char kPrepareRecord[] = "p", kVoteRecord[] = "v", kLockRecord[] = "l",
                          kHoldRecord[] = "h", kLeaderRecord[] = "L";
    /// Followed by a gateway, the timestamp up to which its locks may have been lost. On its own, the same for all.
    static constexpr char kRevocationRecord[] = "r";

  private:
    using Lock = std::unique_lock<std::mutex>;

    bool guards(GroupGuard guard) const { return host_.disabled != guard; }
    Status check_lease() const;
    /// Records that the group has, or is about to have, rows with this commit timestamp. REQUIRES: mutex_ is held.
    void note_commit(const OracleTime& time) {
        newest_.raise(time);
        last_commit_.raise(newest_);
    }
    void undo_grant(const LockKeys& request, std::size_t kept);
    /// Returns the name of the record with the timestamp of the last commit that locked `key` without writing it. Many
    /// keys share a record. The record kLockRecord itself applies to all keys.
    static std::string lock_record(std::string_view key);
    template <class T>
    Result<std::optional<T>> read_record(std::string_view name) {
        std::string value;
        if (!TRY(host_.store.get_state(state_names::group_record(group(), name), value)))
            return std::optional<T>();
        return std::optional(TRY(decode_fields<T>(value)));
    }

    // --- REQUIRES: mutex_ is held.
    /// Waits, without the mutex, for progress of `commit`. Returns false after the deadline or a cancellation.
    static bool await(Lock& lock, PendingCommit& commit, Deadline deadline, CancelToken& cancel);
    /// Returns whether only the outcome of its commit can release the transaction's locks. For assertions; true for the
    /// IDs of PreparedHolds, which a Byzantine gateway can claim.
    bool has_pinned_locks(GlobalTransactionId id) const;
    Status recover_holds();
    Status recover_checks();
    static GroupCommit::Record checked_share_record(const PendingCommit& commit);
    /// Logs the `Prepare` record, or the whole commit if it has one participant.
    void log_acceptance(const PendingCommitPtr& commit, OracleTime time);
    ResolvedTimestamp resolved_at(Timestamp issued);
    bool has_pending_write(std::string_view key) const;
    Result<bool> may_relock(const KeyLock& lock);
    void remove_holder(GlobalTransactionId id);
    /// Returns whether the holder is committing, and its client may have been answered a moment ago.
    bool may_have_ended(const KeyLockTable::Holder& holder) const;
    /// Returns LockKeys::Answer::committers for a queued request.
    std::vector<GlobalTransactionId> committers_before(const KeyLockTable::Holder& waiter) const;
    /// Leases those of the requested indexes that no other transaction uses.
    KeyLease grant_lease(KeyLockTable::Holder& holder, const LockKeys& request);
    /// Like IndexLeases::recall_for(), and starts the recall.
    bool conflicts_with_lease(GlobalTransactionId id,
                              const std::function<bool(std::uint32_t)>& needs);
    /// Grants the remaining locks of the request. Returns false if the request has to wait.
    Result<bool> try_lock(KeyLockTable::Holder& holder, const LockKeys& request);
    /// Moves the transaction's locks to disk, without the mutex, if they exceed the memory limit.
    Status spill_locks(Lock& lock, const LockKeys& request);
    PendingCommitPtr find_conflict(const PendingCommit& commit) const;
    /// Logs the outcome of a prepared commit, after announcing its parts if they are to be ingested.
    void apply_commit(const PendingCommitPtr& commit, OracleTime time);
    LoggedParts parts_of(const PendingCommit& commit) const;
    void discard_parts(GlobalTransactionId id);
    /// Marks the keys as pending. Returns false if locks are missing.
    bool admit(const PendingCommitPtr& commit, const HeldKeyLocks& held);
    void refuse(const PendingCommitPtr& commit, GroupVote::Kind reason,
                bool awaits_large_commit = false);
    /// Logs the final vote, with the rows if it is kAccepted, and then releases the keys.
    void conclude(const PendingCommitPtr& commit, GroupVote vote, GroupCommit entry);
    /// `applied` runs with mutex_ held.
    void propose(const Command auto& entry, std::function<void()> applied) {
        propose_entry(encode_entry(entry), std::move(applied));
    }
    void propose_entry(std::string entry, std::function<void()> applied);
    void log_outcome(const PendingCommitPtr& commit, GroupVote outcome);

    bool owns(const RowReadRequest& read) const;
    bool owns(const PendingCommit& commit) const;
    /// Returns false if a key of the request has moved or is about to.
    bool may_lock(const LockKeys& request) const;
    /// Returns whether the commit has to wait until keys have moved.
    bool awaits_move(const PendingCommit& commit) const;
    bool has_draining_lock(GlobalTransactionId id) const;
    struct KeysInUse {
        std::optional<KeySpan> span;  ///< from the first to the last
        bool may_end_soon = false;
    };
    KeysInUse keys_in_use(const KeySpan& within) const;
    /// Waits, without the mutex, for at most kGroupWaitSlice. Returns whether the condition holds.
    bool await_condition(Lock& lock, const std::function<bool()>& condition, CancelToken& cancel);
    /// Waits until no ChangeOwnership is in flight. Fails with 57P03 if that takes long.
    Status await_ownership(Lock& lock, CancelToken& cancel);
    /// REQUIRES: no ChangeOwnership is in flight.
    Status change_ownership(Lock& lock, const ChangeOwnership& entry, CancelToken& cancel);

    const Host host_;
    const std::shared_ptr<RaftReplica> replica_;
    const RaftTerm term_;
    /// The leader is current only while the store's count equals this one.
    const std::uint64_t replacements_ = host_.store.replacements();
    /// Never reset. Entries that were proposed earlier can still be applied.
    std::atomic<bool> ended_{false};
    /// The index of this leader's first entry. 0 until recover(), which precedes all requests; then constant.
    RaftIndex first_index_ = 0;

    /// Protects the fields below.
    mutable std::mutex mutex_;
    /// A transaction's holder `is_committing` from admit() until the commit is withdrawn or its outcome is applied. It
    /// loses no lock meanwhile.
    KeyLockTable locks_;
    /// Each hold has one holder in `locks_`, with the node PreparedHolds::kNoGateway.
    PreparedHolds holds_{locks_};
    /// The transactions whose revocation is proposed and not yet applied.
    std::set<GlobalTransactionId> revoking_;
    /// At most one commit per transaction, whose phase only advances. No two admitted commits write the same key.
    PendingCommits pending_;
    /// The commits of `pending_` in phase kMarked that take_unstamped() has not returned. Empty if `is_checked_`.
    std::vector<PendingCommitPtr> unstamped_;
    /// The parts of an admitted commit are logged, and leave only by being applied while it is pending.
    StagedWrites staged_;
    struct Announced {
        PendingCommitPtr commit;
        OracleTime time;
        std::string first_part;
    };
    std::vector<Announced> announced_;
    /// A large commit that waits for conflicting ones, and is not in `pending_`. Later commits must not starve it.
    PendingCommitPtr next_large_;
    /// At or above every applied commit. Never decreases.
    OracleTime newest_;
    /// At or above all commits of the group that have a timestamp. Unlike `newest_`, it stays while the group is idle.
    OracleTime last_commit_;
    /// The newest timestamp that a reader or the oracle has reported. At or above every resolved timestamp.
    Timestamp issued_;
    /// The last period before which forget_votes_before() has found no vote. Never decreases.
    std::string forgotten_before_;
    /// As applied, except that `owned` shrinks when a release is proposed. Its clock and timestamps never decrease.
    GroupOwnership ownership_;
    /// Whether a ChangeOwnership is in flight. There is at most one.
    bool is_changing_ownership_ = false;
    /// Keys that no further transactions may use. Set only while release() waits.
    std::optional<KeySpan> draining_;
    /// The numbers of releases and adoptions that this leader has proposed.
    std::uint64_t releases_ = 0, adoptions_ = 0;
    /// The highest AdoptKeys::map_index that this leader has accepted.
    RaftIndex map_index_ = 0;
    /// Changes only while no admitted commit is pending. May be read without the mutex.
    std::atomic<bool> is_checked_{false};
    enum class ModeChange : std::uint8_t { kNone, kDue, kProposed };
    /// Only recover() sets kDue, which becomes kProposed and then kNone. Commits are admitted only in kNone.
    ModeChange mode_change_ = ModeChange::kNone;
};

}  // namespace aerolith

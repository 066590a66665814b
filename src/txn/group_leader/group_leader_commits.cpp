
#include "cluster/shards/group_directory.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/lock_traces.h"
#include "cluster/state/snapshot_transfer.h"
#include "common/mutex_held.h"
#include "storage/mvcc/clone_store.h"
#include "txn/group_leader/group_leader.h"
#include "txn/group_leader/leader_records.h"
#include "txn/protocol/injected_lies.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

/// Returns whether `commit` must not wait long for `other`, which may be waiting for it in another group. A large
/// commit also conflicts with keys that it does not write, so small and younger commits give way to it, and retry.
/// Recovery ends the rare cycles among small commits; in byzantine mode, the older commit aborts the younger one.
static bool gives_way(const PendingCommit& commit, const PendingCommit& other) {
    return other.is_large() && (!commit.is_large() || other.id < commit.id ||
                                other.phase >= PendingCommit::Phase::kApplying);
}

/// Checks named locks against the traces of the commits up to `resolved`, as the members do before they accuse the
/// leader. Returns kUndecided if this node's replica of the system group may lack some of those traces.
static Result<GroupVote::Kind> check_lock_traces(MvccStore& store,
                                                 const std::vector<LockCondition>& locks,
                                                 Timestamp resolved) {
    using Kind = GroupVote::Kind;
    const std::uint64_t replacements = store.replacements();
    if (TRY(decided_through(store)) < resolved) return Kind::kUndecided;
    for (const LockCondition& lock : locks) {
        const LockTraces::Conflict conflict = TRY(LockTraces::find_conflict(store, lock));
        if (conflict.commit || conflict.may_be_evicted) return Kind::kRefused;
    }
    if (TRY(is_installing_snapshot(store)) || store.replacements() != replacements)
        return Kind::kUndecided;
    return Kind::kAccepted;
}

PendingCommitPtr GroupLeader::find_conflict(const PendingCommit& commit) const {
    DEBUG_ASSERT(is_held(mutex_));
    const auto conflicts = [&](const PendingCommit& other) {
        return (commit.share.prepared_id && commit.share.prepared_id == other.share.prepared_id) ||
               other.overwrites(commit) || other.precedes_clone_of(commit);
    };
    if (commit.share.prepared_id || commit.is_large() || pending_.may_write_any(commit.keys)) {
        for (const auto& [id, other] : pending_)
            if (conflicts(*other)) return other;
    }
    if (!commit.named_locks.empty() && checks_named_locks(*replica_)) {
        for (const auto& [id, other] : pending_)
            if (have_conflicting_locks(commit.named_locks, other->named_locks)) return other;
    }
    return next_large_ && !commit.is_large() && conflicts(*next_large_) ? next_large_ : nullptr;
}

Result<GroupVote> GroupLeader::vote(const RequestGroupVote& request, Deadline deadline,
                                    CancelToken& cancel, std::optional<CommitId>* younger) {
    DEBUG_ASSERT(first_index_ != 0);
    using Kind = GroupVote::Kind;
    if (request.share && request.share->participants.empty()) return FieldReader::corrupt();
    auto commit = std::make_shared<PendingCommit>();
    commit->id = request.id;
    commit->share = request.share.value_or(CommitShare());
    commit->epoch = request.epoch;
    commit->reads = request.reads;
    commit->named_locks = request.named_locks;
    commit->certification = request.certification;
    commit->expires = std::min(request.expires, timestamp_after(request.id.began, kCommitLifetime));
    TRY(commit->index_keys());
    const Deadline patience = Deadline::after(kGroupWaitSlice / 2);
    // Index entries are written without locks.
    const auto has_no_recall = [&] {
        return !conflicts_with_lease(request.id.transaction, [&](std::uint32_t index) {
            return commit->writes_in(keys_of_index(index));
        });
    };
    const auto cannot_share = [&](const SharedSpan& clone) {
        return is_checked_ || clone.at < std::max(ownership_.horizon, host_.store.horizon()) ||
               !host_.store.clones().shares().may_share(clone.source_keys());
    };
    // A `Resolve` that is not applied yet needs no wait: this node has read its decision.
    const auto check_named_locks = [&]() -> Result<Kind> {
        if (commit->named_locks.empty() || !checks_named_locks(*replica_)) return Kind::kAccepted;
        if (is_changing_ownership_) return Kind::kUndecided;
        return check_lock_traces(host_.store, commit->named_locks, replica_->visible());
    };
    for (Lock lock(mutex_); is_current();) {
        const GroupVote undecided{Kind::kUndecided, newest_};
        if (const auto own = pending_.find(request.id.transaction); own != pending_.end()) {
            // A gateway makes another attempt only after a logged refusal.
            if (request.id.attempt < own->second->id.attempt)
                return GroupVote{Kind::kMoved, newest_};
            if (own->second->phase == PendingCommit::Phase::kApplying)
                return GroupVote{Kind::kAccepted, own->second->time};
            if (own->second->phase == PendingCommit::Phase::kPrepared) {
                if (request.id == own->second->id)
                    return GroupVote{Kind::kAccepted, own->second->time};
                if (!is_checked_) log_outcome(own->second, {Kind::kMoved, newest_});
            }
            if (!await(lock, *own->second, deadline, cancel)) return undecided;
        } else if (auto stored = TRY(read_record<GroupVote>(kVoteRecord + request.id.name()))) {
            return *stored;
        } else if (!commit) {
            return undecided;  // stamp() has withdrawn it
        } else if (!request.share || request.withdraws) {
            if (!guards(GroupGuard::kLoggedRefusal)) return GroupVote{Kind::kRefused, newest_};
            refuse(std::exchange(commit, nullptr),
                   request.withdraws ? Kind::kMoved : Kind::kRefused, request.withdraws);
        } else if (!staged_.collect_spans(request.id.transaction, commit->share.parts,
                                          commit->staged)) {
            refuse(std::exchange(commit, nullptr), Kind::kRefused);
        } else if (!owns(*commit)) {
            refuse(std::exchange(commit, nullptr), Kind::kMoved);
        } else if (std::ranges::any_of(commit->clones, cannot_share) ||
                   (is_checked_ && mode_change_ == ModeChange::kNone &&
                    !may_prepare_checked(*commit, ownership_.owned))) {
            refuse(std::exchange(commit, nullptr), Kind::kRefused);
        } else if (awaits_move(*commit) || mode_change_ != ModeChange::kNone) {
            return undecided;
        } else if (!has_no_recall()) {
            if (deadline.passed() || !await_condition(lock, has_no_recall, cancel))
                return undecided;
        } else if (const PendingCommitPtr other = find_conflict(*commit)) {
            if (younger && commit->id < other->id &&
                other->phase == PendingCommit::Phase::kPrepared) {
                *younger = other->id;
                return undecided;
            }
            const bool yields = gives_way(*commit, *other);
            if (yields && patience.passed()) {
                refuse(std::exchange(commit, nullptr), Kind::kMoved, other->is_slow());
                continue;
            }
            if (deadline.passed() || cancel.is_cancelled()) return undecided;
            if (commit->is_large() && !next_large_) next_large_ = commit;
            (void)await(lock, *other, yields ? earlier(patience, deadline) : deadline, cancel);
            if (next_large_ == commit) std::exchange(next_large_, nullptr)->wake();
        } else if (const Kind kind = TRY(check_named_locks()); kind != Kind::kAccepted) {
            if (kind == Kind::kUndecided) return undecided;
            refuse(std::exchange(commit, nullptr), kind);
        } else if (!admit(std::exchange(commit, nullptr), request.held)) {
            return GroupVote{Kind::kLocksMissing, newest_};
        } else if (!is_checked_) {
            lock.unlock();
            host_.request_timestamps(!deadline.passed());
            lock.lock();
        }
    }
    return no_leader_error();
}

bool GroupLeader::admit(const PendingCommitPtr& commit, const HeldKeyLocks& held) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(mode_change_ == ModeChange::kNone && commit != next_large_);
    DEBUG_ASSERT(owns(*commit) && !awaits_move(*commit));
    DEBUG_ASSERT(!find_conflict(*commit));
    KeyLockTable::Holder& holder = locks_.holder(commit->id.transaction);
    DEBUG_ASSERT(!holder.is_committing || commit->id.transaction.node == PreparedHolds::kNoGateway);
    locks_.end_lease(holder, held.leased);
    if (!holder.has(held) && guards(GroupGuard::kLockCheck)) return false;
    locks_.truncate(holder, held.count);
    DEBUG_ASSERT(holder.count() == held.count || !guards(GroupGuard::kLockCheck));
    holder.is_committing = true;
    holds_.set_committing(commit->share, true);
    commit->locks = holder.locks;
    commit->spilled_locks = holder.spilled;
    commit->time.timestamp = {std::max(issued_, newest_.timestamp).value + 1};
    pending_.add(commit);
    if (is_checked_)
        log_acceptance(commit, commit->time);
    else
        unstamped_.push_back(commit);
    return true;
}

std::vector<PendingCommitPtr> GroupLeader::take_unstamped() {
    const Lock lock(mutex_);
    DEBUG_ASSERT(std::ranges::all_of(unstamped_, [&](const PendingCommitPtr& commit) {
        return commit->phase == PendingCommit::Phase::kMarked && pending_.contains(commit);
    }));
    return std::exchange(unstamped_, {});
}

void GroupLeader::stamp(const PendingCommitPtr& commit, OracleTime time,
                        std::span<const LockEpoch> epochs) {
    const auto covers = [&](const LockEpoch& epoch) {
        return commit->epoch.is_within(epoch) || !guards(GroupGuard::kTableLockFence);
    };
    const Lock lock(mutex_);
    DEBUG_ASSERT(!is_checked_);
    DEBUG_ASSERT(commit->phase == PendingCommit::Phase::kMarked && pending_.contains(commit));
    note_commit(time);
    if (time.timestamp > commit->expires || std::ranges::none_of(epochs, covers)) {
        locks_.holder(commit->id.transaction).is_committing = false;
        holds_.set_committing(commit->share, false);
        pending_.erase(commit->id.transaction);
        return commit->wake();
    }
    log_acceptance(commit, time);
}

void GroupLeader::refuse_uncertified(const PendingCommitPtr& commit) {
    const Lock lock(mutex_);
    DEBUG_ASSERT(commit->phase == PendingCommit::Phase::kMarked);
    conclude(commit,
             {GroupVote::Kind::kNotSerializable, {std::max(issued_, newest_.timestamp), {}}}, {});
}

void GroupLeader::log_acceptance(const PendingCommitPtr& commit, OracleTime time) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(commit->phase == PendingCommit::Phase::kMarked);
    DEBUG_ASSERT(has_pinned_locks(commit->id.transaction));
    DEBUG_ASSERT(is_checked_ || time.timestamp <= commit->expires);
    commit->time = time;
    std::set<std::string> lock_records;
    for (const KeyLock& each : commit->locks)
        if (!commit->certainly_writes(each.key)) lock_records.insert(lock_record(each.key));
    if (commit->spilled_locks.count > 0) lock_records = {kLockRecord};
    GroupCommit entry;
    for (const std::string& name : lock_records)
        entry.records.push_back({name, encode_fields(time.timestamp)});
    if (commit->share.participants.size() == 1 && !commit->is_large())
        return conclude(commit, {GroupVote::Kind::kAccepted, time}, std::move(entry));

    commit->phase = PendingCommit::Phase::kLogging;
    entry.records.push_back({kPrepareRecord + commit->id.name(), encode_fields(*commit)});
    if (is_checked_) entry.records.push_back(checked_share_record(*commit));
    propose(entry, [commit] {
        DEBUG_ASSERT(commit->phase == PendingCommit::Phase::kLogging);
        commit->set_prepared();
        commit->wake();
    });
}

void GroupLeader::refuse(const PendingCommitPtr& commit, GroupVote::Kind reason,
                         bool awaits_large_commit) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(GroupVote{reason}.is_refusal());
    DEBUG_ASSERT(!pending_.contains(commit->id.transaction));
    commit->staged = {};
    commit->keys.clear();
    commit->records.clear();
    commit->named_locks.clear();
    commit->time.timestamp = {UINT64_MAX};
    pending_.add(commit);
    // The time is at or above the resolved timestamp, which tells the gateway whether a vote may have been forgotten.
    conclude(commit, {reason, {std::max(issued_, newest_.timestamp), {}}, awaits_large_commit}, {});
}

void GroupLeader::conclude(const PendingCommitPtr& commit, GroupVote vote, GroupCommit entry) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(pending_.contains(commit));
    DEBUG_ASSERT(commit->phase != PendingCommit::Phase::kLogging &&
                 commit->phase != PendingCommit::Phase::kResolving);
    DEBUG_ASSERT(vote.is_refusal() || vote.kind == GroupVote::Kind::kAccepted);
    // Only the sole participant commits without a `Prepare` record.
    DEBUG_ASSERT(vote.is_refusal() || commit->phase == PendingCommit::Phase::kApplying ||
                 commit->share.participants.size() == 1);
    commit->phase = PendingCommit::Phase::kResolving;
    if (vote.is_refusal() || commit->share.participants.size() == 1 ||
        guards(GroupGuard::kKeptVote))
        entry.records.push_back({kVoteRecord + commit->id.name(), encode_fields(vote)});
    if (!vote.is_refusal()) {
        note_commit(vote.time);
        entry.commit = vote.time.timestamp;
        if (!entry.logged) entry.writes = commit->share.writes;
    }
    const CommitShare& share = commit->share;
    const bool changes_hold = share.prepared_id && !vote.is_refusal();
    if (changes_hold)
        entry.records.push_back({kHoldRecord + *share.prepared_id,
                                 share.ends_prepared ? std::string()
                                                     : encode_fields(PreparedHolds::Record{
                                                           commit->locks, commit->spilled_locks})});
    propose(entry, [this, commit, &share, changes_hold, vote] {
        DEBUG_ASSERT(commit->phase == PendingCommit::Phase::kResolving &&
                     pending_.contains(commit));
        DEBUG_ASSERT(vote.is_refusal() || has_pinned_locks(commit->id.transaction));
        DEBUG_ASSERT(vote.is_refusal() || newest_.timestamp >= vote.time.timestamp);
        if (!changes_hold)
            holds_.set_committing(share, false);
        else if (share.ends_prepared)
            holds_.remove(*share.prepared_id);
        else
            holds_.add(*share.prepared_id, {commit->locks, commit->spilled_locks});
        if (!vote.is_refusal()) staged_.remove(commit->id.transaction, share.parts);
        for (const JournalKind kind : commit->records)
            if (!vote.is_refusal()) host_.recorded(kind, vote.time);
        pending_.erase(commit->id.transaction);
        if (vote.kind == GroupVote::Kind::kMoved &&
            locks_.holders().contains(commit->id.transaction))
            locks_.holder(commit->id.transaction).is_committing = false;
        else
            locks_.remove(commit->id.transaction);
        commit->wake();
    });
}

PendingCommitPtr GroupLeader::prepared(GlobalTransactionId id) {
    const Lock lock(mutex_);
    const auto found = pending_.find(id);
    return found != pending_.end() && found->second->phase == PendingCommit::Phase::kPrepared
               ? found->second
               : nullptr;
}

void GroupLeader::resolve(const ResolveCommit& outcome) {
    const PendingCommitPtr commit = prepared(outcome.id.transaction);
    const Lock lock(mutex_);
    if (is_checked_ || !commit || commit->id != outcome.id ||
        commit->phase != PendingCommit::Phase::kPrepared)
        return;
    using Kind = GroupVote::Kind;
    if (outcome.commit) return apply_commit(commit, *outcome.commit);
    log_outcome(commit, {outcome.keeps_locks ? Kind::kMoved : Kind::kRefused, newest_});
}

void GroupLeader::log_outcome(const PendingCommitPtr& commit, GroupVote outcome) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(commit->phase == (outcome.is_refusal() ? PendingCommit::Phase::kPrepared
                                                        : PendingCommit::Phase::kApplying));
    GroupCommit entry;
    entry.records.push_back({kPrepareRecord + commit->id.name(), {}});
    if (!outcome.is_refusal() && !commit->share.writes.empty())
        entry.logged =
            LoggedWrites{replica_->applied_index(), LoggedWrites::hash(commit->share.writes)};
    if (!outcome.is_refusal()) entry.staged = parts_of(*commit);
    conclude(commit, outcome, std::move(entry));
}

}  // namespace aerolith

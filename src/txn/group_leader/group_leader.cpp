#include "txn/group_leader/group_leader.h"

#include "cluster/replica/pending_proposal.h"
#include "common/mutex_held.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Status GroupLeader::recover(CancelToken& cancel) {
    DEBUG_ASSERT(first_index_ == 0);
    PendingProposal first(*replica_, encode_entry(GroupCommit{}), {.term = term_});
    TRY(first.await_or_fail(cancel, [this] { return is_current(); }));
    const Lock lock(mutex_);
    first_index_ = first.index();
    locks_.set_leader(first_index_);
    ownership_ = TRY(GroupOwnership::read(host_.store, group()));
    TRY(recover_holds());
    TRY(staged_.load(host_.store, group()));
    if (!guards(GroupGuard::kRestorePrepared)) return {};
    const std::string prefix = state_names::group_record(group(), kPrepareRecord);
    const auto records = host_.store.iterate_state(prefix);
    for (records->seek(prefix); records->valid(); records->next()) {
        const auto commit =
            std::make_shared<PendingCommit>(TRY(decode_fields<PendingCommit>(records->value())));
        TRY(commit->index_keys());
        // A Byzantine predecessor can log a commit without participants.
        if (commit->share.participants.empty()) commit->share.participants = {group()};
        (void)staged_.collect_spans(commit->id.transaction, commit->share.parts, commit->staged);
        commit->set_prepared();
        KeyLockTable::Holder& holder = locks_.holder(commit->id.transaction);
        holder.is_committing = true;
        holds_.set_committing(commit->share, true);
        locks_.restore(holder, commit->spilled_locks, commit->locks);
        pending_.add(commit);
    }
    TRY(records->status());
    return recover_checks();
}

Status GroupLeader::recover_holds() {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(locks_.holders().empty());
    const std::string prefix = state_names::group_record(group(), kHoldRecord);
    const auto records = host_.store.iterate_state(prefix);
    for (records->seek(prefix); records->valid(); records->next()) {
        const auto record = TRY(decode_fields<PreparedHolds::Record>(records->value()));
        holds_.add(std::string(records->key().substr(prefix.size())), record);
    }
    return records->status();
}

void GroupLeader::end() {
    const Lock lock(mutex_);
    ended_ = true;
    for (const auto& [id, commit] : pending_) commit->wake();
    locks_.close_files();
}

bool GroupLeader::is_current() const {
    return !ended_ && replica_->has_rows() && host_.store.replacements() == replacements_ &&
           replica_->leadership() == Leadership{term_, replica_->self()};
}

Status GroupLeader::check_lease() const {
    DEBUG_ASSERT(first_index_ != 0);
    if ((replica_->holds_lease(term_) || !guards(GroupGuard::kLeaseCheck)) && is_current())
        return {};
    return no_leader_error();
}

void GroupLeader::propose_entry(std::string entry, std::function<void()> applied) {
    DEBUG_ASSERT(is_held(mutex_));
    if (!is_current()) {
        ended_ = true;
        return;
    }
    replica_->propose(
        std::move(entry), {.term = term_, .quiet = !is_checked_},
        [self = shared_from_this(), applied = std::move(applied)](const Status& outcome) {
            // A failure can be reported on the proposing thread, which holds the mutex.
            if (!outcome.ok()) return self->ended_.store(true);
            const Lock lock(self->mutex_);
            applied();
        });
}

bool GroupLeader::await(Lock& lock, PendingCommit& commit, Deadline deadline, CancelToken& cancel) {
    DEBUG_ASSERT(lock.owns_lock());
    if (deadline.passed()) return false;
    const std::shared_ptr<Event> progress = commit.waiters.emplace_back(std::make_shared<Event>());
    lock.unlock();
    const WaitResult result = wait(*progress, deadline, &cancel);
    lock.lock();
    return result == WaitResult::kReady;
}

ResolvedTimestamp GroupLeader::resolved_at(Timestamp issued) {
    DEBUG_ASSERT(is_held(mutex_));
    issued_ = std::max(issued_, issued);
    for (const auto& [id, commit] : pending_)
        if (guards(GroupGuard::kResolvedBelowPending))
            issued = std::min(issued, Timestamp{commit->time.timestamp.value - 1});
    // Only a Byzantine node can cause a pending timestamp of 0.
    DEBUG_ASSERT(!guards(GroupGuard::kResolvedBelowPending) ||
                 std::ranges::all_of(pending_, [&](const auto& each) {
                     const Timestamp pending = each.second->time.timestamp;
                     return issued < pending || pending == Timestamp();
                 }));
    return {issued, replica_->applied_index()};
}

Result<ResolvedTimestamp> GroupLeader::advance(OracleTime now) {
    const Lock lock(mutex_);
    newest_.raise(now);
    if (last_commit_.timestamp == Timestamp()) last_commit_ = now;  // covers the earlier leaders
    TRY(check_lease());
    return resolved_at(now.timestamp);
}

// A commit that is marked after the read has arrived gets a timestamp above the snapshot, so it is not waited for.
Result<ReadGroupRows::Answer> GroupLeader::serve(const ReadGroupRows& request,
                                                 CancelToken& cancel) {
    const RowReadRequest& read = request.read;
    const Timestamp through = newest_version_read(read);
    const Deadline deadline = Deadline::after(kGroupWaitSlice);
    ReadGroupRows::Answer answer;
    Lock lock(mutex_);
    issued_ = std::max(issued_, read.seen);
    const ReadGroupRows::Answer moved{{}, {}, true};
    if (!request.only_index && !owns(read)) return moved;
    const std::uint64_t releases = releases_, adoptions = adoptions_;
    std::vector<PendingCommitPtr> writers;
    for (const auto& [id, commit] : pending_) {
        if (!guards(GroupGuard::kReadWait) || (commit->phase == PendingCommit::Phase::kMarked &&
                                               !guards(GroupGuard::kWaitForUnknown)))
            continue;
        if (request.only_index || commit->affects(read)) writers.push_back(commit);
    }
    for (const PendingCommitPtr& writer : writers) {
        while (writer->time.timestamp <= through) {
            const auto found = pending_.find(writer->id.transaction);
            if (found == pending_.end() || found->second != writer) break;
            answer.awaits_large_commit = writer->is_slow() && is_current();
            if (!await(lock, *writer, deadline, cancel) || ended_) return answer;
        }
    }
    answer.resolved = resolved_at(read.seen);
    answer.last_commit = last_commit_;
    // The client of a commit with a `Prepare` record can be answered while the commit is still pending here.
    const auto may_be_acknowledged = [&](const PendingCommitPtr& writer) {
        return (writer->share.participants.size() > 1 || writer->is_large()) &&
               pending_.contains(writer) && guards(GroupGuard::kRestartForPending);
    };
    const bool is_provisional = read.ticket != 0 && !request.only_index;
    answer.is_outdated = is_provisional && std::ranges::any_of(writers, may_be_acknowledged);
    lock.unlock();
    if (answer.is_outdated) return answer;
    if (request.only_index) {
        replica_->announce_commits();
    } else {
        answer.rows = TRY(read_group_rows(host_.store, read));
        if (is_provisional && answer.last_commit.timestamp > read.at &&
            guards(GroupGuard::kRestartForNewer))
            answer.is_outdated = TRY(has_newer_version(host_.store, read, *answer.rows));
        if (answer.is_outdated) answer.rows.reset();
        if (read.kind == RowReadKind::kJournal) answer.last_commit.system = host_.system_commit();
        lock.lock();
        // The keys may also have left and returned.
        if (!owns(read) || (releases != releases_ && adoptions != adoptions_)) return moved;
        TRY(check_group_horizon(host_.store, ownership_, read));
    }
    TRY(check_lease());
    return answer;
}

std::vector<GlobalTransactionId> GroupLeader::old_transactions() {
    const Lock lock(mutex_);
    std::vector<GlobalTransactionId> old;
    for (const auto& [id, holder] : locks_.holders())
        if (id.node != PreparedHolds::kNoGateway && holder.check_at.passed()) old.push_back(id);
    for (const auto& [id, parts] : staged_.all())
        if (!locks_.holders().contains(id)) old.push_back(id);
    return old;
}

void GroupLeader::forget_votes_before(std::string_view period) {
    const Lock lock(mutex_);
    if (period <= forgotten_before_) return;
    const std::string prefix = state_names::group_record(group(), kVoteRecord);
    const auto votes = host_.store.iterate_state(prefix);
    votes->seek(prefix + forgotten_before_);
    const std::string oldest(votes->valid() ? votes->key().substr(prefix.size(), period.size())
                                            : period);
    if (oldest < period)
        propose(GroupCommit{{}, {}, {}, kVoteRecord + oldest}, [] {});
    else
        forgotten_before_ = period;
}

// A commit in several groups is acknowledged while it is still pending here, at a timestamp that this group does not
// know yet. Once it is resolved, `newest_` covers it. A key has at most one pending write.
Result<ReadCurrentRow::Answer> GroupLeader::serve(const ReadCurrentRow& request,
                                                  CancelToken& cancel) {
    const ReadCurrentRow::Answer unanswered;
    const Deadline deadline = Deadline::after(kGroupWaitSlice);
    ReadGroupRows row{{RowReadKind::kRow, {}, {}, KeySpan::of_key(request.key)}};
    Lock lock(mutex_);
    if (!owns(row.read)) return unanswered;
    const PendingCommitPtr writer =
        guards(GroupGuard::kPointReadWait) ? pending_.writer_of(request.key) : nullptr;
    while (writer && writer == pending_.writer_of(request.key))
        if (!await(lock, *writer, deadline, cancel) || ended_) return unanswered;
    const OracleTime snapshot{std::max(newest_.timestamp, request.seen), newest_.system};
    lock.unlock();

    row.read.at = row.read.seen = snapshot.timestamp;
    Result<ReadGroupRows::Answer> read = serve(row, cancel);
    // Only the gateway can protect a snapshot from garbage collection, and it has not done so yet.
    if (!read.ok() && read.error().state() != SqlState::kSnapshotTooOld) return read.take_error();
    if (!read.ok() || !read->rows) return unanswered;
    ReadCurrentRow::Answer answer{snapshot, {}};
    if (read->rows->found) answer.row = std::move(read->rows->row);
    return answer;
}

}  // namespace aerolith

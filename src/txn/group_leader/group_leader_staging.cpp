// The parts of large transactions at a group's leader.
#include "cluster/state/write_rules.h"
#include "common/mutex_held.h"
#include "txn/group_leader/group_leader.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

Result<StageWrites::Answer> GroupLeader::serve(const StageWrites& request, CancelToken& cancel) {
    using Answer = StageWrites::Answer;
    if (replica_->replication() == ReplicationMode::kByzantine && !are_valid_writes(request.writes))
        return FieldReader::corrupt();
    GroupOwnership seen = ownership();
    SpanSet journal;
    if (!is_checked_) journal.add(journal_keys(group()));
    seen.owned.add_all(journal);
    const std::shared_ptr<StagedPart> described = TRY(StagedPart::describe(request, seen.owned));
    Lock lock(mutex_);
    if (!is_current() || mode_change_ != ModeChange::kNone) return no_leader_error();
    // A delayed duplicate must not bring back a part that has been applied.
    if (const auto own = pending_.find(request.transaction);
        own != pending_.end() && std::ranges::count(own->second->share.parts, request.number) > 0)
        return Answer::kLogged;
    std::shared_ptr<StagedPart> part = staged_.find(request.transaction, request.number);
    if (!part) {
        // The members compute the part's spans too, and must start from the same keys.
        if (is_checked_ && (is_changing_ownership_ || ownership_.clock.counts != seen.clock.counts))
            return no_leader_error();
        const auto is_owned = [&](const KeySpan& span) {
            return ownership_.owned.covers(span) || journal.covers(span);
        };
        if (!described || !std::ranges::all_of(described->spans, is_owned)) return Answer::kMoved;
        part = described;
        staged_.add(part);
        propose(part->store(request.writes), [part] { part->is_logged = true; });
    }
    const auto is_logged = [&] { return part->is_logged; };
    return await_condition(lock, is_logged, cancel) ? Answer::kLogged : Answer::kWaiting;
}

Result<bool> GroupLeader::serve(const FinishCommit& request, CancelToken& cancel) {
    resolve(request.outcome);
    Lock lock(mutex_);
    const GlobalTransactionId id = request.outcome.id.transaction;
    if (const auto own = pending_.find(id); own != pending_.end())
        (void)await(lock, *own->second, Deadline::after(kGroupWaitSlice), cancel);
    TRY(check_lease());
    return !pending_.contains(id);
}

LoggedParts GroupLeader::parts_of(const PendingCommit& commit) const {
    DEBUG_ASSERT(is_held(mutex_));
    return staged_.to_commit(commit.id.transaction, commit.share.parts, host_.min_ingested_bytes);
}

// Other commits pass while the replicas write the files. After a failover, the next leader finds the same outcome.
void GroupLeader::apply_commit(const PendingCommitPtr& commit, OracleTime time) {
    DEBUG_ASSERT(is_held(mutex_));
    DEBUG_ASSERT(pending_.contains(commit) && has_pinned_locks(commit->id.transaction));
    DEBUG_ASSERT(commit->phase == PendingCommit::Phase::kPrepared);
    commit->phase = PendingCommit::Phase::kApplying;
    note_commit(time);
    GroupCommit entry{.staged = parts_of(*commit)};
    if (entry.staged.step != LoggedParts::Step::kIngest || is_checked_)
        return log_outcome(commit, {GroupVote::Kind::kAccepted, time});
    entry.staged.step = LoggedParts::Step::kAnnounce;
    propose(entry,
            [this, announced = Announced{commit, time, entry.staged.stored(group())[0].name}] {
                announced_.push_back(announced);
            });
}

void GroupLeader::resolve_announced() {
    const Lock lock(mutex_);
    std::erase_if(announced_, [this](const Announced& each) {
        if (replica_->is_preparing(each.first_part)) return false;
        log_outcome(each.commit, {GroupVote::Kind::kAccepted, each.time});
        return true;
    });
}

void GroupLeader::discard_parts(GlobalTransactionId id) {
    DEBUG_ASSERT(is_held(mutex_));
    if (pending_.contains(id)) return;
    if (const GroupCommit entry = staged_.erase(id); !entry.records.empty()) propose(entry, [] {});
}

}  // namespace aerolith

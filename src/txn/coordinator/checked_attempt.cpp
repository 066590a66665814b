#include "txn/coordinator/checked_attempt.h"

#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "txn/byzantine/decisions.h"
#include "txn/commit/recent_commits.h"

namespace aerolith {

static Error rejected_share(GroupId group, std::string detail) {
    return error(SqlState::kSerializationFailure,
                 "could not serialize access because commit group {} rejected the commit", group)
        .detail(std::move(detail))
        .hint("The transaction might succeed if retried.");
}

SpanSet take_group_reads(CommitConditions& conditions) {
    SpanSet reads;
    std::erase_if(conditions.reads, [&, data = data_keys()](const ReadCondition& read) {
        if (read.end <= data.start) return false;
        if (read.start < data.end)  // the others are reads of temporary tables
            reads.add({std::max(read.start, data.start), std::min(read.end, data.end)});
        return true;
    });
    return reads;
}

Result<bool> CheckedAttempt::prepare(const std::map<GroupId, RequestGroupVote>& shares) {
    Result<bool> is_prepared = prepare_all(shares);
    if (!is_prepared.ok() || !*is_prepared) finish(std::nullopt);
    return is_prepared;
}

Result<bool> CheckedAttempt::prepare_all(const std::map<GroupId, RequestGroupVote>& shares) {
    for (const auto& [group, share] : shares) TRY(add_share(group, share));
    for (Deadline deadline = host_.system.next_leader_deadline();; host_.system.pause()) {
        TRY(cancel_.check());
        std::set<GroupId> accepted;
        if (!TRY(request_votes(accepted))) return false;
        TRY(check_with_members(std::move(accepted), deadline));
        if (open_.empty()) return lock_decisions();
        if (deadline.passed() || host_.system.stopped())
            return GroupClient::unavailable(open_.begin()->first);
    }
}

Status CheckedAttempt::add_share(GroupId group, const RequestGroupVote& share) {
    std::vector<std::string> parts;
    for (const std::uint32_t number : share.share->parts)
        parts.push_back(writes_.digest_of_part(number));
    // A leader refuses locks whose traces may be evicted, but COMMIT PREPARED must stay possible.
    std::vector<LockCondition> named;
    if (!request_.conditions->commits_prepared)
        named = locks_.named_in(group, request_.conditions->held_locks, CheckedShare::kMaxLocks);
    CheckShare check{id_, digest_of_share(share.share->writes, parts, share.reads, named), 0,
                     request_.snapshot};
    AssignedGroups assigned = writes_.assigned_groups(group);
    TRY(assigned.add_writes(host_.map, share.share->writes));
    for (const KeySpan& span : share.reads) assigned.add_span(host_.map, span);
    assigned_[group] = std::move(assigned);
    open_.emplace(group, OpenShare{share, std::move(check), std::move(named)});
    asked_.insert(group);
    return {};
}

Result<bool> CheckedAttempt::request_votes(std::set<GroupId>& accepted) {
    using Kind = GroupVote::Kind;
    std::map<GroupId, PrepareShare> requests;
    for (const auto& [group, share] : open_) {
        RequestGroupVote& request = requests[group].vote = share.vote;
        request.held = locks_.held_in(group);
        request.named_locks = share.named_locks;
        // GroupClient calls this node last, and for one group at a time.
        if (const auto own = open_.size() > 1 ? groups_.leader(group) : nullptr)
            (void)own->vote(request, Deadline{0}, cancel_);
    }
    const auto votes = TRY(groups_.client().ask_all(std::move(requests), cancel_));
    for (const auto& [group, vote] : votes) {
        bool& was_accepted = open_.at(group).was_accepted;
        if (vote.kind == Kind::kMoved) {
            has_given_way_ = was_accepted || vote.awaits_large_commit;
            return false;
        }
        if (vote.kind == Kind::kRefused)
            return rejected_share(
                group, "The group has discarded the staged writes, or cannot confirm a lock.");
        if (vote.kind == Kind::kLocksMissing) TRY(locks_.relock(group));
        if (vote.kind != Kind::kAccepted) continue;
        was_accepted = true;
        accepted.insert(group);
    }
    return true;
}

Status CheckedAttempt::check_with_members(std::set<GroupId> groups, Deadline& deadline) {
    using State = CheckShare::Answer::State;
    while (!groups.empty()) {
        TRY(cancel_.check());
        std::map<GroupId, CheckShare> checks;
        for (const GroupId group : std::exchange(groups, {})) checks[group] = open_.at(group).check;
        std::map<GroupId, FinishCommit> aborts;
        for (const auto& [group, answer] : groups_.quorum().ask_all(checks, assigned_, cancel_)) {
            groups_.client().note_check(group, id_, answer.state);
            if (answer.state == State::kAwaitsYounger) {
                aborts[group] = {{answer.younger, std::nullopt}};
                continue;
            }
            deadline = host_.system.next_leader_deadline();
            if (answer.state != State::kAwaitsLargeCommit && TRY(complete_step(group, answer)))
                groups.insert(group);
        }
        // If this fails, the next check reports the same commits.
        (void)groups_.client().call_all(aborts, cancel_);
    }
    return {};
}

Result<bool> CheckedAttempt::complete_step(GroupId group, const CheckShare::Answer& answer) {
    using State = CheckShare::Answer::State;
    if (answer.state == State::kReadChanged) return no_serial_order();
    if (answer.state == State::kRowChanged)
        return rejected_share(group, "Another transaction has changed a written row.");
    if (answer.state != State::kValid ||
        prepared_.try_emplace(group, answer).first->second.index != answer.index)
        return rejected_share(group, "The group's leader has logged a different transaction.");
    OpenShare& share = open_.at(group);
    decisions_.try_emplace(group,
                           CommittedShare{id_.transaction.node, share.check.digest, answer.scope});
    if (++share.check.step <= share.vote.share->parts.size()) return true;
    open_.erase(group);
    return false;
}

Result<bool> CheckedAttempt::lock_decisions() {
    std::vector<std::string> keys;
    for (const auto& [group, share] : prepared_) keys.push_back(decision_key(group, share.index));
    TRY(lock_decision_rows(groups_, owner_, keys, cancel_));
    // Only this node can commit a share, so any decision is an abort.
    for (const auto& [group, share] : prepared_) {
        has_given_way_ = TRY(is_prepare_decided(host_.store, group, share.index));
        if (has_given_way_) return false;
    }
    return true;
}

Status CheckedAttempt::add_decisions() {
    HandoverClock handovers;
    for (const auto& [group, share] : prepared_) {
        append_write(request_.entry, {WriteEffect::kInsertNew,
                                      Timestamp(),
                                      decision_key(group, share.index),
                                      encode_fields(decisions_.at(group)),
                                      {}});
        for (GroupId each = 0; each < share.clock.counts.size(); ++each)
            handovers.raise(each, share.clock.of(each));
    }
    // A lagging member of a former owner must not serve the written keys at later snapshots.
    // Another node's mark may precede the handover, and then be void below a fence.
    RowBuffer row;
    for (GroupId each = 0; each < handovers.counts.size(); ++each) {
        if (handovers.of(each) == 0) continue;
        const std::string key = handover_mark_key(each, handovers.of(each), id_.transaction.node);
        if (!TRY(host_.store.latest(key, row)).found)
            append_write(request_.entry, {WriteEffect::kReplace, std::nullopt, key, {}, {}});
    }
    // Salvage reads the same vote in all modes.
    append_write(request_.entry, {WriteEffect::kInsertNew,
                                  std::nullopt,
                                  system_vote_key(id_.name()),
                                  encode_fields(asked_),
                                  {}});
    return {};
}

Status CheckedAttempt::commit() {
    DEBUG_ASSERT(prepared_.size() == asked_.size());
    TRY(add_decisions());
    request_.sync = true;
    Status outcome = host_.system_commits().commit(owner_, std::move(request_));
    if (outcome.ok()) {
        for (const GroupId group : asked_) locks_.hand_over(group);
        finish(host_.system.visible());
    } else if (outcome.error().state() != SqlState::kStatementCompletionUnknown) {
        finish(std::nullopt);
    }
    return outcome;
}

// The leaders read the outcome from the system group. If these requests fail, recovery does that later.
void CheckedAttempt::finish(std::optional<Timestamp> commit) {
    ResolveCommit outcome{id_, std::nullopt};
    if (commit)
        outcome.commit = OracleTime{*commit, *commit};
    else if (owner_.position() > lock_position_)
        host_.locks.release_after(owner_, lock_position_);
    std::map<GroupId, FinishCommit> requests;
    for (const GroupId group : asked_) {
        requests[group] = {outcome};
        // As in request_votes(), the groups that this node leads start first.
        if (const auto own = commit && asked_.size() > 1 ? groups_.leader(group) : nullptr)
            (void)settle_checked_commit(groups_, *own, id_, false, cancel_);
    }
    // The client of a large transaction should find its rows unlocked.
    while (!requests.empty() && !cancel_.is_cancelled() && !host_.system.stopped())
        for (const auto& [group, is_done] : groups_.client().call_all(requests, cancel_))
            if (!commit || !is_done.ok() || *is_done || !writes_.parts().contains(group))
                requests.erase(group);
}

}  // namespace aerolith

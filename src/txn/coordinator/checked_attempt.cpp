#include "txn/coordinator/checked_attempt.h"

#include <bit>

#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "txn/byzantine/byzantine_commits.h"
#include "txn/byzantine/cuts.h"
#include "txn/byzantine/decisions.h"
#include "txn/commit/recent_commits.h"

namespace aerolith {

static Error rejected_share(GroupId group, std::string detail) {
    return error(SqlState::kSerializationFailure,
                 "could not serialize access because commit group {} rejected the commit", group)
        .detail(std::move(detail))
        .hint("The transaction might succeed if retried.");
}

GroupReads take_group_reads(CommitConditions& conditions) {
    GroupReads reads;
    for (LockCondition& lock : conditions.held_locks) {
        if (!lock.is_from_commit_group || lock.row_key.empty()) continue;
        reads.locked_rows.push_back(lock);
        lock.row_key.clear();
    }
    // Ascending spans take constant time to add.
    std::ranges::sort(reads.locked_rows, {}, &LockCondition::row_key);
    for (const LockCondition& lock : reads.locked_rows)
        reads.keys.add(KeySpan::of_key(lock.row_key));
    std::erase_if(conditions.reads, [&, data = data_keys()](const ReadCondition& read) {
        if (read.end <= data.start) return false;
        if (read.start < data.end)  // the others are reads of temporary tables
            reads.keys.add({std::max(read.start, data.start), std::min(read.end, data.end)});
        return true;
    });
    return reads;
}

// Commits that start together share their three rounds of consensus, which cost more than the statements of a long
// transaction. All gateways use the same boundaries, as in epoch-based group commit (Lu et al. 2021, COCO). The wait is
// less than an eighth of the time for which the transaction has already held its locks.
Status CheckedAttempt::await_epoch() {
    constexpr std::size_t kMinSiblings = 4;
    constexpr std::uint64_t kAgeInEpochs = 8, kMinMicros = 1 << 12, kMaxMicros = 1 << 16;
    const auto age = static_cast<std::uint64_t>(locks_.age() / std::chrono::microseconds(1));
    const std::uint64_t epoch = std::min(std::bit_floor(age / kAgeInEpochs), kMaxMicros);
    if (id_.attempt > 0 || epoch < kMinMicros || groups_.count_running() <= kMinSiblings) return {};
    const auto now = static_cast<std::uint64_t>(host_.runtime.clock.wall_micros());
    return pause_for(std::chrono::microseconds(epoch - now % epoch), &cancel_);
}

Result<bool> CheckedAttempt::prepare(const std::map<GroupId, RequestGroupVote>& shares) {
    TRY(await_epoch());
    Result<bool> is_prepared = prepare_all(shares);
    if (!is_prepared.ok() || !*is_prepared) finish(std::nullopt);
    return is_prepared;
}

Result<bool> CheckedAttempt::prepare_all(const std::map<GroupId, RequestGroupVote>& shares) {
    for (const auto& [group, share] : shares) TRY(add_share(group, share));
    if (may_use_cut(shares)) {
        CheckShare& check = open_.begin()->second.check;
        const bool checks_updates =
            host_.find(kSystemGroup)->guards().on(SigningGuards::kCutUpdates);
        for (const LockCondition& lock : request_.conditions->held_locks)
            if (lock.mode == 0 && checks_updates) check.updated_rows.push_back(lock);
        cut_check_ = check;
    }
    for (Deadline deadline = host_.system.next_leader_deadline();; host_.system.pause()) {
        TRY(cancel_.check());
        std::set<GroupId> accepted;
        if (!TRY(request_votes(accepted))) return false;
        TRY(check_with_members(std::move(accepted), deadline));
        if (open_.empty()) {
            if (cut_check_ && TRY(may_join_cut())) return true;
            cut_check_.reset();
            return lock_decisions();
        }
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
                     request_.read_spans ? std::optional(request_.snapshot) : std::nullopt};
    for (const LockCondition& lock : reads_.locked_rows)
        if (share.reads.contains(lock.row_key)) check.locked_rows.push_back(lock);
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
    if (answer.state == State::kLockedRowChanged)
        return rejected_share(group, std::string(kLockConflictDetail));
    if (answer.state == State::kRowChanged)
        return rejected_share(group, "Another transaction has changed a written row.");
    if (answer.state != State::kValid ||
        prepared_.try_emplace(group, answer).first->second.index != answer.index)
        return rejected_share(group, "The group's leader has logged a different transaction.");
    OpenShare& share = open_.at(group);
    decisions_.try_emplace(group,
                           CommittedShare{id_.transaction.node, share.check.digest, answer.scope});
    share.check.locked_rows.clear();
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

// A lagging member of a former owner must not serve the written keys at later snapshots.
// Another node's mark may precede the handover, and then be void below a fence.
Result<std::vector<std::string>> CheckedAttempt::missing_handover_marks() const {
    HandoverClock handovers;
    for (const auto& [group, share] : prepared_)
        for (GroupId each = 0; each < share.clock.counts.size(); ++each)
            handovers.raise(each, share.clock.of(each));
    std::vector<std::string> keys;
    RowBuffer row;
    for (GroupId each = 0; each < handovers.counts.size(); ++each) {
        if (handovers.of(each) == 0) continue;
        std::string key = handover_mark_key(each, handovers.of(each), id_.transaction.node);
        if (!TRY(host_.store.latest(key, row)).found) keys.push_back(std::move(key));
    }
    return keys;
}

Status CheckedAttempt::add_decisions() {
    for (const auto& [group, share] : prepared_)
        append_write(request_.entry, {WriteEffect::kInsertNew,
                                      Timestamp(),
                                      decision_key(group, share.index),
                                      encode_fields(decisions_.at(group)),
                                      {}});
    for (const std::string& key : TRY(missing_handover_marks()))
        append_write(request_.entry, {WriteEffect::kReplace, std::nullopt, key, {}, {}});
    // Salvage reads the same vote in all modes.
    append_write(request_.entry, {WriteEffect::kInsertNew,
                                  std::nullopt,
                                  system_vote_key(id_.name()),
                                  encode_fields(asked_),
                                  {}});
    return {};
}

// A later attempt has a decision of its own, whose verdict explains why a cut has failed.
bool CheckedAttempt::may_use_cut(const std::map<GroupId, RequestGroupVote>& shares) const {
    return id_.attempt == 0 && shares.size() == 1 && writes_.parts().empty() &&
           request_.entry.size() == WriteTransactionBuilder::kEmptyBytes &&
           !request_.large_writes && !request_.prepares && request_.ends_prepared.empty() &&
           fits_cut(*request_.conditions);
}

// The members have applied the earlier commits of this group. With its marks, this node has applied those of the
// former owners of the keys.
Result<bool> CheckedAttempt::may_join_cut() {
    const auto& [group, share] = *prepared_.begin();
    if (share.needs_own_decision || !TRY(missing_handover_marks()).empty() ||
        TRY(needs_own_decision(host_.store, *cut_check_)) ||
        TRY(signatures_for_cut(host_.store, group)) == 0)
        return false;
    // The system group's leader will not see this session, so it cannot report lost locks.
    const auto applied = [&] { return host_.find(kSystemGroup)->applied_index(); };
    return host_.locks.lock_epoch(owner_, applied, cancel_).ok();
}

Result<bool> CheckedAttempt::commit_in_cut() {
    const auto& [group, checked] = *prepared_.begin();
    const std::shared_ptr<RaftReplica> system = host_.find(kSystemGroup);
    CutOrder order{id_,           checked.index, cut_check_->digest,
                   checked.scope, request_.role, request_.conditions->locks};
    for (const LockCondition& lock : request_.conditions->held_locks)
        if (lock.mode != 0) order.rows.push_back(lock);
    order.signature.node = system->self();
    order.signature.bytes = system->signing().signatures->sign_and_cache(
        signed_order(system->signing().cluster, group, order));
    const auto answers = groups_.client().call_all<JoinCut>({{group, {order}}}, cancel_);
    const Timestamp hint = answers.at(group).ok() ? *answers.at(group) : Timestamp();
    (void)host_.system.reach({hint, hint}, cancel_);
    if (hint != Timestamp() && !system->guards().on(SigningGuards::kOwnEntry)) return true;
    const GroupDecision decision = TRY(await_decision(group, {{}, {}, checked.index}));
    if (decision.kind == GroupDecision::Kind::kAborted) {
        finish(std::nullopt);
        has_given_way_ = true;
        return false;
    }
    locks_.hand_over(group);
    host_.commits.count_commit();
    (void)host_.system.reach({decision.at, decision.at}, cancel_);  // the next snapshot waits again
    if (hint < decision.at) finish(decision.at);  // the leader does not know of the cut
    if (request_.log_index) {
        *request_.log_index = kLoggedInCommitGroups;
        GatewayLocks::session_of(owner_).last_group_commit = {group, decision.at, id_.name()};
    }
    return true;
}

// A leader may keep an order and use it much later, so only the system group's log can end the attempt.
Result<GroupDecision> CheckedAttempt::await_decision(GroupId group, const CheckedShare& share) {
    using Kind = GroupDecision::Kind;
    const Deadline deadline = host_.system.next_leader_deadline();
    for (bool has_tried = false;; has_tried = true) {
        const Result<GroupDecision> decision = read_group_decision(host_.store, group, share);
        if (!decision.ok() || decision->kind == Kind::kDeleted) return outcome_unknown();
        if (decision->kind != Kind::kUndecided) return *decision;
        if (cancel_.is_cancelled()) return commit_wait_cancelled();
        if (deadline.passed() || host_.system.stopped()) return outcome_unknown();
        if (has_tried) host_.system.pause();
        (void)abort_if_undecided(groups_, group, share.index, cancel_);
    }
}

Result<bool> CheckedAttempt::commit() {
    DEBUG_ASSERT(prepared_.size() == asked_.size());
    if (cut_check_) return commit_in_cut();
    TRY(add_decisions());
    request_.sync = true;
    Status outcome = host_.system_commits().commit(owner_, std::move(request_));
    if (outcome.ok()) {
        for (const GroupId group : asked_) locks_.hand_over(group);
        finish(host_.system.visible());
    } else if (outcome.error().state() != SqlState::kStatementCompletionUnknown) {
        finish(std::nullopt);
    }
    TRY(std::move(outcome));
    return true;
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
    // The client of a large transaction should find its rows unlocked, but a faulty leader may never confirm that.
    const Deadline deadline = Deadline::after(kCommitLifetime);
    while (!requests.empty() && !cancel_.is_cancelled() && !host_.system.stopped() &&
           !deadline.passed())
        for (const auto& [group, is_done] : groups_.client().call_all(requests, cancel_))
            if (!commit || !is_done.ok() || *is_done || !writes_.parts().contains(group))
                requests.erase(group);
}

}  // namespace aerolith


#include "txn/byzantine/decisions.h"
#include "txn/coordinator/lost_participants.h"
#include "txn/group_service/group_service.h"

namespace aerolith {

// The gateway has locked the vote's key before it sent any share, and cannot commit without that lock. Another commit
// under the lock therefore acts as a logged refusal, unless the row exists.
static Result<GroupVote> system_vote(const CommitGroupsHost& host, const CommitId& id,
                                     CancelToken& cancel) {
    const std::string key = system_vote_key(id.name());
    const std::uint64_t replacements = host.store.replacements();
    SystemLockOwner owner(host.locks);
    owner.lock_timeout = kGroupWaitSlice;
    TRY(host.locks.acquire(owner, LockManager::row_tag(key),
                           static_cast<std::uint8_t>(RowLockMode::kUpdate), WaitPolicy::kBlock,
                           cancel));
    TRY(commit_in_system_group(host, owner, WriteTransactionBuilder({}), cancel));
    TRY(host.snapshot(cancel));
    RowBuffer row;
    const MvccStore::Version version = TRY(host.store.latest(key, row));
    if (host.store.replacements() != replacements) return GroupVote();
    if (!version.found || version.deleted) return GroupVote{GroupVote::Kind::kRefused, {}};
    return GroupVote{GroupVote::Kind::kAccepted, {version.commit, version.commit}};
}

Status GroupService::recover_commit(GroupLeader& leader, const PendingCommit& commit,
                                    bool has_ended) {
    std::vector<GroupVote> votes;
    if (commit.share.participants.front() == kSystemGroup) {
        votes.push_back(TRY(system_vote(host_, commit.id, stopping_)));
    } else {
        std::map<GroupId, RequestGroupVote> requests;
        // The client may have been told of a commit, so a lost group counts as having accepted.
        const GroupDirectory directory = TRY(GroupDirectory::read(host_.store));
        for (const GroupId group : commit.share.participants) {
            // A group is deleted only after all commits that it has accepted have ended.
            if (directory.has_ended(group) && !directory.is_lost(group))
                votes.push_back({GroupVote::Kind::kRefused, {}});
            if (directory.has_ended(group)) continue;
            requests[group].id = commit.id;
            requests[group].withdraws = !has_ended;
        }
        for (const auto& [group, vote] : groups_.client().call_all(requests, stopping_))
            votes.push_back(vote.ok() ? *vote : GroupVote());
    }
    OracleTime time;
    for (const GroupVote& vote : votes) time.raise(vote.time);
    if (std::ranges::any_of(votes, &GroupVote::is_refusal))
        leader.resolve({commit.id, std::nullopt,
                        std::ranges::count(votes, GroupVote::Kind::kMoved, &GroupVote::kind) > 0});
    else if (std::ranges::count(votes, GroupVote::Kind::kAccepted, &GroupVote::kind) ==
             std::ssize(votes))
        leader.resolve({commit.id, time});
    return {};
}

// Suspecting a running transaction is safe: at worst it fails with 40001.
void GroupService::recover_transactions() {
    if (host_.byzantine)
        for (const GroupId group : host_.layout.groups())
            (void)fencers_[group].step(groups_, group);
    std::map<RaftNode, std::vector<std::pair<std::shared_ptr<GroupLeader>, GlobalTransactionId>>>
        by_gateway;
    for (const auto& each : leaders())
        for (const GlobalTransactionId id : each->old_transactions())
            by_gateway[id.node].emplace_back(each, id);
    // Silence also counts while this node leads no group, so a new leader does not start the timeout again.
    const LeaderTimeouts& timeouts = host_.system.timeouts();
    std::set<RaftNode> silent;
    for (const RaftNode node : host_.members()) {
        if (host_.network.is_responsive(node)) continue;
        silent.insert(node);
        silent_gateways_.try_emplace(node, Deadline::after(timeouts.release));
    }
    std::erase_if(silent_gateways_, [&](const auto& each) {
        return !by_gateway.contains(each.first) && !silent.contains(each.first);
    });
    for (const auto& [node, transactions] : by_gateway) {
        const Deadline given_up =
            silent_gateways_.try_emplace(node, Deadline::after(timeouts.release)).first->second;
        // A call over a silent connection would block all recovery until it times out. Node 0 fails at once.
        const bool hangs = silent.contains(node) && host_.network.connected(node) &&
                           !host_.network.is_responsive(node);
        if (hangs && !given_up.passed()) continue;
        const auto running = groups_.running_at(hangs ? 0 : node, stopping_);
        // A gateway that answers pings is probably just overloaded.
        const std::chrono::nanoseconds grace(silent.contains(node) ? std::chrono::milliseconds(0)
                                                                   : timeouts.next_leader);
        const bool is_given_up = Deadline{given_up.nanos + grace.count()}.passed();
        if (running.ok()) silent_gateways_.erase(node);
        for (const auto& [each, id] : transactions) {
            const bool runs = running.ok() && running->contains(id.number);
            const bool has_ended = !runs && (running.ok() || is_given_up);
            if (const PendingCommitPtr commit = each->prepared(id)) {
                const bool is_overdue =
                    host_.system.visible() >
                    timestamp_after(commit->id.began, attempt_timeout(commit->id, timeouts.answer));
                if (each->is_checked())
                    (void)settle_checked_commit(groups_, *each, commit->id, has_ended, stopping_);
                else if ((!runs || is_overdue) && host_.disabled != GroupGuard::kRecovery)
                    (void)recover_commit(*each, *commit, has_ended);
            } else if (has_ended && running.ok()) {
                each->drop_locks(id);
            } else if (has_ended) {
                each->revoke_locks(id);
            }
        }
    }
}

// A commit whose lifetime ended below the resolved timestamp is pending nowhere, and no group will accept it again.
Status GroupService::forget_outcomes() {
    constexpr std::size_t kMaxRows = 65536;
    Timestamp resolved = groups_.rows().resolved();
    // In byzantine mode, outcomes depend on the decisions and not on the votes.
    if (host_.byzantine) {
        for (const auto& each : leaders())
            (void)delete_old_decisions(groups_, each->group(), stopping_);
        if (confirm_all_groups_checked(groups_, stopping_).ok()) resolved = host_.system.visible();
    }
    const std::string period = CommitId::period_of(
        resolved.wall_micros() - std::chrono::microseconds(kCommitLifetime).count());
    for (const auto& each : leaders()) {
        each->forget_votes_before(period);
        (void)release_ended_holds(host_, *each, stopping_);  // the next round retries
    }
    if (!host_.system.leads(host_.system.current())) return {};
    KeyValueBatch votes;
    const auto cursor = host_.store.scan({system_vote_key({}), system_vote_key(period)},
                                         host_.system.visible(), Direction::kForward);
    TRY(cursor->next(votes, kMaxRows));
    if (votes.empty()) return {};
    WriteTransactionBuilder writes({});
    for (std::size_t i = 0; i < votes.size(); ++i)
        writes.add(WriteEffect::kDelete, votes.key(i), {});
    SystemLockOwner owner(host_.locks);
    return commit_in_system_group(host_, owner, std::move(writes), stopping_);
}

}  // namespace aerolith

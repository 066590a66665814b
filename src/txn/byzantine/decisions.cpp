#include "txn/byzantine/decisions.h"

#include "cluster/commands/group_commit.h"
#include "cluster/shards/group_directory.h"
#include "cluster/state/group_decisions.h"
#include "txn/gateway/member_state.h"

namespace aerolith {

Status lock_decision_rows(CommitGroups& groups, LockOwner& owner,
                          const std::vector<std::string>& keys, CancelToken& cancel) {
    std::vector<LockManager::Wanted> rows;
    for (const std::string& key : keys)
        rows.push_back(
            {LockManager::row_tag(key), static_cast<std::uint8_t>(RowLockMode::kUpdate)});
    LockManager& locks = groups.host().locks;
    // After a change to crash mode, groups still abort their checked commits, but the leader grants rows only singly.
    if (groups.host().byzantine)
        TRY(locks.acquire_all(owner, rows, cancel));
    else
        for (const auto& [tag, mode] : rows)
            TRY(locks.acquire(owner, tag, mode, WaitPolicy::kBlock, cancel));
    return {};
}

Status abort_if_undecided(CommitGroups& groups, GroupId group, RaftIndex index,
                          CancelToken& cancel) {
    const CommitGroupsHost& host = groups.host();
    const std::uint64_t replacements = host.store.replacements();
    const std::string key = decision_key(group, index);
    SystemLockOwner owner(host.locks);
    owner.lock_timeout = kGroupWaitSlice;
    TRY(lock_decision_rows(groups, owner, {key}, cancel));
    if (TRY(is_prepare_decided(host.store, group, index)) || host.system.visible() == Timestamp() ||
        host.store.replacements() != replacements)
        return {};
    WriteTransactionBuilder writes({});
    writes.add(WriteEffect::kInsertNew, key, {}, Timestamp());
    return commit_in_system_group(host, owner, std::move(writes), cancel);
}

Status log_decided_commits(CommitGroups& groups, GroupLeader& leader,
                           std::span<const CommitId> ids) {
    using Kind = GroupDecision::Kind;
    MvccStore& store = groups.host().store;
    std::map<RaftIndex, std::pair<PendingCommitPtr, CheckedShare>> prepared;
    for (const CommitId& id : ids) {
        const PendingCommitPtr commit = leader.prepared(id.transaction);
        if (!commit || commit->id != id) continue;
        if (const auto share = TRY(read_checked_share(store, leader.group(), id.name())))
            prepared[share->index] = {commit, *share};
    }
    if (prepared.empty()) return {};
    const GroupDecisions decisions = TRY(GroupDecisions::read(
        store, leader.group(), prepared.begin()->first, prepared.rbegin()->first));
    for (const auto& [index, each] : prepared) {
        const GroupDecision decision = TRY(decisions.of(each.second));
        if (decision.kind == Kind::kCommitted || decision.kind == Kind::kAborted)
            leader.log_decision(each.first, decision.kind == Kind::kCommitted, decision.at);
    }
    return {};
}

Status settle_checked_commit(CommitGroups& groups, GroupLeader& leader, const CommitId& id,
                             bool aborts, CancelToken& cancel) {
    MvccStore& store = groups.host().store;
    if (aborts && leader.prepared(id.transaction)) {
        const auto share = TRY(read_checked_share(store, leader.group(), id.name()));
        if (share && !TRY(is_prepare_decided(store, leader.group(), share->index)))
            TRY(abort_if_undecided(groups, leader.group(), share->index, cancel));
    }
    return log_decided_commits(groups, leader, {&id, 1});
}

Status ClaimFencer::step(CommitGroups& groups, GroupId group) {
    constexpr std::int64_t kProposalIntervalNanos = 100'000'000;
    const CommitGroupsHost& host = groups.host();
    // Every early return stops the timer.
    LeaderWatch::Request request = std::exchange(request_, {});
    const Timestamp earlier = std::exchange(noticed_at_, {}), visible = host.system.visible();
    const std::shared_ptr<RaftReplica> replica = host.find(group);
    if (!replica || !groups.rows().is_member(group) || !replica->guards().on(SigningGuards::kFence))
        return {};
    const Timestamp at = earlier == Timestamp() ? visible : earlier;
    const MemberProgress progress = TRY(read_member_progress(groups, group));
    if (!TRY(has_claim_ahead(host.store, group, progress, at))) return {};
    noticed_at_ = at;
    if (earlier == Timestamp()) return {};  // a replica is often slightly behind true rows
    const std::int64_t now = host.runtime.clock.monotonic_nanos();
    if (const auto leader = groups.leader(group)) {
        if (!leader->is_checked() || now < next_proposal_) return {};
        next_proposal_ = now + kProposalIntervalNanos;
        GroupCommit entry;
        entry.records.push_back({checked_records::kFence, encode_fields(visible)});
        replica->propose(encode_entry(entry), {}, [](const Status&) {});
    } else if (host.system.current().leader != 0) {
        // A replica that is catching up cannot judge its leader.
        if (!request && progress.index >= replica->certified_index())
            request = replica->leader_watch().begin_request(
                host.system.timeouts().complaint_nanos(), now);
        request_ = std::move(request);
    }
    return {};
}

/// Adds the keys of the leading old rows in `span` to `old`. Returns the log index of the first other row, if any.
/// Each deletion makes the members flush their stores, so it waits until it covers a whole kCommitLifetime.
static Result<RaftIndex> find_old_decisions(MvccStore& store, const KeySpan& span, Timestamp now,
                                            std::map<std::string, Timestamp>& old) {
    constexpr std::size_t kMaxRows = 65536;
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    rows->seek(span.start);
    for (std::size_t count = 0; rows->valid(); rows->next(), ++count) {
        const Timestamp decided = TRY(read_version_head(rows->value())).timestamp;
        if (count == kMaxRows ||
            now < timestamp_after(decided, (old.empty() ? 2 : 1) * kCommitLifetime))
            return number_of_decision_key(rows->key());
        old.emplace(rows->key(), decided);
    }
    TRY(rows->status());
    return RaftIndex{UINT64_MAX};
}

Status delete_old_decisions(CommitGroups& groups, GroupId group, CancelToken& cancel) {
    // A member that is down for longer needs a snapshot.
    constexpr std::chrono::hours kMaxMemberLag{1};
    const CommitGroupsHost& host = groups.host();
    const Timestamp now = host.system.visible();
    const RaftIndex deleted = TRY(last_deleted_decision(host.store, group));
    // No member would confirm a false decision that is ahead of the log.
    const RaftIndex applied = TRY(read_member_progress(groups, group)).index;
    if (applied <= deleted) return {};
    std::map<std::string, Timestamp> old;
    RaftIndex kept = applied + 1;
    for (const auto key_of : {decision_key, cut_key}) {
        const KeySpan span{key_of(group, deleted + 1), key_of(group, applied + 1)};
        kept = std::min(kept, TRY(find_old_decisions(host.store, span, now, old)));
    }
    WriteTransactionBuilder writes({});
    RaftIndex last = 0;
    Timestamp oldest = now;
    for (const auto& [key, decided] : old) {
        if (number_of_decision_key(key) >= kept) continue;
        last = std::max(last, number_of_decision_key(key));
        oldest = std::min(oldest, decided);
        writes.add(WriteEffect::kDelete, key, {});
    }
    const bool is_overdue = now > timestamp_after(oldest, kMaxMemberLag);
    for (const bool flushes : {false, true})
        if (last == 0 ||
            !TRY(groups.quorum().do_members_confirm(group, {last, flushes}, is_overdue, cancel)))
            return {};

    const std::string key = deleted_decisions_key(group);
    SystemLockOwner owner(host.locks);
    TRY(lock_decision_rows(groups, owner, {key}, cancel));
    RowBuffer row;
    const Timestamp replaced = TRY(host.store.latest(key, row)).commit;
    if (TRY(last_deleted_decision(host.store, group)) != deleted) return {};
    writes.add(WriteEffect::kReplace, key, ByteWriter().put(last).take(), replaced);
    return commit_in_system_group(host, owner, std::move(writes), cancel);
}

// After a crash, the system group's replica could apply the deletion before this one has replayed its log.
Result<bool> confirm_resolved(CommitGroups& groups, GroupId group, const ConfirmResolved& request,
                              CancelToken& cancel) {
    const MemberState state = TRY(MemberState::read(groups, group));
    const auto is_open = [&](const auto& each) { return each.second.index <= request.index; };
    if (state.applied_before < request.index || std::ranges::any_of(state.shares, is_open))
        return GroupClient::unavailable(group);
    const CommitGroupsHost& host = groups.host();
    const RaftNode self = host.system.self();
    if (!request.flushes || TRY(read_resolved_mark(host.store, group, self)) >= request.index)
        return true;
    TRY(host.store.engine().flush());
    WriteTransactionBuilder mark({});
    mark.add(WriteEffect::kReplace, resolved_mark_key(group, self),
             ByteWriter().put(request.index).take());
    SystemLockOwner owner(host.locks);
    TRY(commit_in_system_group(host, owner, std::move(mark), cancel));
    return true;
}

Status confirm_all_groups_checked(CommitGroups& groups, CancelToken& cancel) {
    if (groups.host().find(kSystemGroup)->mode_changes() == 0) return {};
    for (const GroupId group : groups.host().layout.groups())
        TRY(groups.quorum().ask(group, ConfirmResolved{}, cancel));
    return {};
}

}  // namespace aerolith

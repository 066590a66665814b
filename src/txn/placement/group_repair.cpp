#include "txn/placement/group_repair.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/replica/pending_proposal.h"
#include "cluster/shards/ownership_repair.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

static Result<std::map<GroupId, GroupRepair>> read_unfinished_repairs(MvccStore& store) {
    std::map<GroupId, GroupRepair> unfinished;
    for (const GroupRepair& repair : TRY(read_group_repairs(store)))
        if (!repair.is_finished) unfinished[repair.group] = repair;
    return unfinished;
}

Result<bool> is_being_repaired(MvccStore& store, GroupId group) {
    return TRY(read_unfinished_repairs(store)).contains(group);
}

// A group's state never returns to an earlier value, so two equal readings prove that (a double collect).
Result<std::map<GroupId, GroupOwnership>> collect_ownership(CommitGroups& groups,
                                                            const GroupDirectory& directory,
                                                            CancelToken& cancel) {
    std::map<GroupId, ReadOwnership> requests;
    for (GroupId group = kFirstCommitGroup; directory.find(group); ++group)
        if (!directory.has_ended(group)) requests[group] = {};
    const auto first = groups.client().call_all(requests, cancel);
    std::map<GroupId, GroupOwnership> states;
    for (const auto& [group, second] : groups.client().call_all(requests, cancel)) {
        if (!first.at(group).ok() || !second.ok() ||
            encode_group_fields(*first.at(group)) != encode_group_fields(*second))
            return GroupClient::unavailable(group);
        // These keys are about to lose their owner.
        if (second->state.outgoing && directory.is_lost(second->state.recipient))
            return GroupClient::unavailable(group);
        states[group] = second->state;
    }
    return states;
}

Status advance_group_repairs(CommitGroups& groups,
                             const std::function<Status(const SetGroupRepairs&)>& log,
                             CancelToken& cancel) {
    std::map<GroupId, GroupRepair> repairs = TRY(read_unfinished_repairs(groups.host().store));
    const GroupDirectory directory = TRY(GroupDirectory::read(groups.host().store));
    std::set<GroupId> repaired;
    for (auto& [group, repair] : repairs) {
        if (directory.has_ended(group)) repair.survivor = 0;
        if (repair.survivor == 0) continue;
        repaired.insert(group);
        (void)groups.client().call_nodes(
            {{repair.survivor, encode_group_fields(GroupMessage::kTakeOver, group)}}, cancel);
    }
    while (!repairs.empty()) {
        const std::map<GroupId, GroupOwnership> states =
            TRY(collect_ownership(groups, directory, cancel));
        const std::optional<OwnershipCorrection> step = next_ownership_correction(states, repaired);
        if (!step) {
            SetGroupRepairs finished;
            for (auto& [group, repair] : repairs) {
                repair.is_finished = true;
                if (repaired.contains(group)) repair.keys = states.at(group).held();
                finished.repairs.push_back(repair);
            }
            return log(finished);
        }
        // After the adoption, nothing else would show that rows are missing.
        if (step->adopted.start < step->adopted.end) {
            repairs.at(step->group).missing_keys.add(step->adopted);
            TRY(log({{repairs.at(step->group)}}));
        }
        const CorrectOwnership request{
            {states.at(step->group)}, {step->next}, step->adopted, step->erased};
        if (!groups.client()
                 .call_all<CorrectOwnership>({{step->group, request}}, cancel)
                 .at(step->group)
                 .ok())
            return GroupClient::unavailable(step->group);
    }
    return {};
}

// The lost entries may have granted, revoked or committed any lock.
Status GroupLeader::discard_earlier_locks(Timestamp now, CancelToken& cancel) {
    GroupCommit entry;
    entry.records = {{kRevocationRecord, encode_group_fields(now)},
                     {kLockRecord, encode_group_fields(now)},
                     {kLeaderRecord, {}}};
    PendingProposal proposal(*replica_, encode_entry(entry), {.term = term_});
    return proposal.await_or_fail(cancel, [this] { return is_current(); });
}

Result<ReadOwnership::Answer> GroupLeader::serve(const ReadOwnership&, CancelToken& cancel) {
    Lock lock(mutex_);
    TRY(await_ownership(lock, cancel));
    TRY(check_lease());
    return ReadOwnership::Answer{ownership_};
}

Result<bool> GroupLeader::serve(const CorrectOwnership& request, CancelToken& cancel) {
    Lock lock(mutex_);
    TRY(await_ownership(lock, cancel));
    if (encode_group_fields(ReadOwnership::Answer{ownership_}) !=
        encode_group_fields(request.expected))
        return false;
    TRY(change_ownership(lock, {request.next.state, {request.adopted, {}}, request.erased},
                         cancel));
    return true;
}

static ListReplicas::Answer describe_replicas(CommitGroups& groups) {
    const CommitGroupsHost& host = groups.host();
    const RaftNode self = host.system.self();
    ListReplicas::Answer lines;
    for (const GroupId group : host.layout.groups()) {
        const std::shared_ptr<RaftReplica> replica = host.find(group);
        if (!replica) continue;
        const RaftStatus status = replica->status();
        const std::set<RaftNode> voters = voters_of(status.configuration);
        const auto connected = std::ranges::count_if(
            voters, [&](RaftNode node) { return node == self || host.network.connected(node); });
        // A node that has never been a member has the group's empty first state, and no log.
        const bool has_rows = replica->has_rows() && !replica->needs_state() &&
                              (voters.contains(self) || status.last_index > 1);
        lines.push_back({group, self, status.term, status.last_term, status.last_index, has_rows,
                         voters.contains(self) && 2 * connected > std::ssize(voters),
                         groups.rows().applied_through(group).timestamp, status.leader == self});
    }
    return lines;
}

Result<std::string> CommitGroups::serve_repair(GroupMessage kind, GroupId group,
                                               std::string_view body, CancelToken& cancel) {
    if (host_.byzantine) return FieldReader::corrupt();
    if (kind == ListReplicas::kKind) return encode_group_fields(describe_replicas(*this));
    const std::map<GroupId, GroupRepair> repairs = TRY(read_unfinished_repairs(host_.store));
    const GroupRepair* repair = repairs.contains(group) ? &repairs.at(group) : nullptr;
    const std::shared_ptr<RaftReplica> replica = host_.find(group);
    if (!replica) return no_leader_error();
    if (kind == GroupMessage::kTakeOver) {
        // The survivor acts on its own copy of the decision, and so already rejects the lost nodes.
        if (repair && repair->survivor == replica->self()) replica->force_sole_voter(repair->term);
        return std::string();
    }
    std::shared_ptr<GroupLeader> own;
    if (repair && replica->leadership().term >= repair->term) own = leader_in_repair(group);
    if (!repair && (kind == ReadOwnership::kKind || group == kFirstCommitGroup))
        own = leader(group);
    if (!own) return no_leader_error();
    if (kind == ReadOwnership::kKind)
        return encode_group_fields(TRY(own->serve(ReadOwnership(), cancel)));
    const auto request = TRY(decode_group_fields<CorrectOwnership>(body));
    return encode_group_fields(TRY(own->serve(request, cancel)));
}

std::shared_ptr<GroupLeader> CommitGroups::leader_in_repair(GroupId group) {
    const std::lock_guard lock(mutex_);
    const auto found = leaders_in_repair_.find(group);
    return found == leaders_in_repair_.end() ? nullptr : found->second;
}

}  // namespace aerolith

#include "txn/gateway/member_quorum.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/group_directory.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

void AssignedGroups::add_span(const ShardMap& map, const KeySpan& span) {
    const auto shards = map.shards();
    for (std::size_t i = shard_at(*shards, span.start);
         i < shards->size() && (*shards)[i].start < span.end; ++i)
        if (!has_no_keys((*shards)[i])) groups.insert((*shards)[i].group);
}

Status AssignedGroups::add_writes(const ShardMap& map, std::string_view writes) {
    const auto shards = map.shards();
    return for_each_write(writes, [&](WriteEffect, std::string_view key, std::string_view) {
        groups.insert((*shards)[shard_at(*shards, key)].group);
        return Status();
    });
}

static std::size_t tolerated_member_faults(const std::set<RaftNode>& members) {
    return (members.size() - 1) / 3;
}

// The configuration that a non-member knows is only the claim of the group's leader, so f comes from the system group.
Result<std::set<RaftNode>> MemberQuorum::planned_members(GroupId group) const {
    const GroupDirectory directory = TRY(GroupDirectory::read(groups_.host().store));
    const GroupSpec* spec = directory.find(group);
    if (spec && !spec->members.empty()) return spec->members;
    const std::vector<RaftNode> all = groups_.host().members();
    if (!spec || all.empty()) return GroupClient::unavailable(group);
    return std::set(all.begin(), all.end());
}

void MemberQuorum::call(std::span<Poll> polls, CancelToken& cancel) {
    std::vector<PeerNetwork::Request> requests;
    for (const Poll& poll : polls)
        for (const RaftNode node : poll.next) requests.push_back({node, poll.request});
    std::vector<Result<std::string>> replies =
        groups_.client().call_nodes(std::move(requests), cancel);
    auto reply = replies.begin();
    for (Poll& poll : polls) {
        for (const RaftNode node : std::exchange(poll.next, {})) {
            if (reply->ok()) poll.replies[node] = std::move(**reply);
            ++reply;
        }
    }
}

std::map<RaftNode, std::string> MemberQuorum::call(const std::set<RaftNode>& nodes,
                                                   const std::string& request,
                                                   CancelToken& cancel) {
    Poll poll{.group = kSystemGroup, .request = request, .next = nodes};
    call({&poll, 1}, cancel);
    return std::move(poll.replies);
}

RaftNode MemberQuorum::trusted_node(GroupId group) const {
    const CommitGroupsHost& host = groups_.host();
    if (host.disabled != GroupGuard::kMatchingReplies) return host.system.self();
    const std::shared_ptr<RaftReplica> replica = host.find(group);
    return replica ? replica->leadership().leader : 0;
}

Status MemberQuorum::choose_members(Poll& poll) {
    const CommitGroupsHost& host = groups_.host();
    const std::shared_ptr<RaftReplica> replica = host.find(poll.group);
    if (!replica) return GroupClient::unavailable(poll.group);
    poll.later = TRY(planned_members(poll.group));
    poll.needed = tolerated_member_faults(poll.later) + 1;
    for (const GroupId each : poll.assigned->groups)
        if (each != poll.group && each != kSystemGroup)
            poll.needed =
                std::max(poll.needed, tolerated_member_faults(TRY(planned_members(each))) + 1);
    for (const RaftMember& member : replica->status().configuration)
        if (member.role == RaftRole::kVoter) poll.later.insert(member.id);
    poll.leader = replica->leadership().leader;
    std::unique_lock lock(mutex_);
    // If one of the nodes has become the leader, one request goes to all members and chooses again.
    Agreement& last = last_agreed_[poll.group];
    if (std::exchange(last.leader, poll.leader) == poll.leader || !last.nodes.contains(poll.leader))
        poll.next = last.nodes;
    lock.unlock();
    std::erase_if(poll.later, [&, trusted = trusted_node(poll.group)](RaftNode node) {
        return node == trusted || poll.next.contains(node) || !host.network.connected(node);
    });
    return {};
}

// Each gateway prefers other followers, so that the requests from outside a group spare its leader and spread evenly.
static std::vector<RaftNode> by_preference(const std::map<RaftNode, std::string>& replies,
                                           RaftNode leader, RaftNode gateway) {
    std::vector<RaftNode> nodes;
    for (const auto& [node, reply] : replies)
        if (node != leader) nodes.push_back(node);
    if (!nodes.empty())
        std::ranges::rotate(nodes,
                            nodes.begin() + static_cast<std::ptrdiff_t>(gateway % nodes.size()));
    if (replies.contains(leader)) nodes.push_back(leader);
    return nodes;
}

void MemberQuorum::count_replies(Poll& poll, const Align& align) {
    if (align) align(poll.replies);
    std::map<std::string_view, std::set<RaftNode>> senders;
    for (const RaftNode node :
         by_preference(poll.replies, poll.leader, groups_.host().system.self())) {
        const std::string& reply = poll.replies.at(node);
        std::set<RaftNode>& agreeing = senders[reply];
        agreeing.insert(node);
        if (agreeing.size() < poll.needed) continue;
        poll.answer = reply;
        const std::lock_guard lock(mutex_);
        last_agreed_[poll.group].nodes = agreeing;
        return;
    }
    poll.next = std::exchange(poll.later, {});
}

Status MemberQuorum::agree(std::span<Poll> polls, const Align& align, CancelToken& cancel) {
    for (Poll& poll : polls) poll.next = {trusted_node(poll.group)};
    call(polls, cancel);
    for (Poll& poll : polls) {
        if (poll.replies.empty())
            TRY(choose_members(poll));
        else
            poll.answer = std::move(poll.replies.begin()->second);
    }
    const auto is_open = [](const Poll& poll) { return !poll.answer; };
    for (int round = 0; round < 2 && std::ranges::any_of(polls, is_open); ++round) {
        TRY(cancel.check());
        call(polls, cancel);
        for (Poll& poll : polls)
            if (is_open(poll)) count_replies(poll, align);
    }
    return {};
}

Result<bool> MemberQuorum::do_members_confirm(GroupId group, const ConfirmResolved& request,
                                              bool tolerates_faults, CancelToken& cancel) {
    const std::set<RaftNode> members = TRY(planned_members(group));
    const std::size_t confirmed =
        call(members, encode_fields(ConfirmResolved::kKind, group, request), cancel).size();
    return members.size() - confirmed <= (tolerates_faults ? tolerated_member_faults(members) : 0);
}

Result<std::vector<HandoverSignature>> MemberQuorum::call_signers(GroupId group,
                                                                  const std::string& request,
                                                                  CancelToken& cancel) {
    const CommitGroupsHost& host = groups_.host();
    std::set<RaftNode> nodes = TRY(planned_members(group));
    if (const std::shared_ptr<RaftReplica> replica = host.find(group))
        nodes.merge(voters_of(replica->status().configuration));
    std::erase_if(nodes, [&](RaftNode node) {
        return node != host.system.self() && !host.network.is_responsive(node);
    });
    std::vector<HandoverSignature> signatures;
    for (const auto& [node, reply] : call(nodes, request, cancel)) {
        // The members of the recipient would not append a horizon in the future.
        const Result<HandoverSignature> answer = decode_fields<HandoverSignature>(reply);
        if (answer.ok() && answer->node == node && answer->horizon <= host.system.visible())
            signatures.push_back(*answer);
    }
    return signatures;
}

Result<Timestamp> MemberQuorum::common_horizon(GroupId group, CancelToken& cancel) {
    std::set<RaftNode> members = TRY(planned_members(group));
    const std::size_t faults = tolerated_member_faults(members);
    // A silent node would delay every handover beyond its timeout.
    const PeerNetwork& network = groups_.host().network;
    std::erase_if(members, [&](RaftNode node) { return !network.is_responsive(node); });
    std::vector<Timestamp> horizons;
    for (const auto& [node, reply] :
         call(members, encode_fields(ReadHorizon::kKind, group), cancel))
        if (const auto horizon = decode_fields<Timestamp>(reply); horizon.ok())
            horizons.push_back(*horizon);
    if (horizons.empty()) return Timestamp();
    std::ranges::sort(horizons);
    // The highest ones may be false, and would discard history. Without them, f + 1 honest members can still sign.
    const std::size_t spare = horizons.size() - std::min(horizons.size(), 2 * faults + 1);
    return std::min(horizons[horizons.size() - 1 - std::min(spare, faults)],
                    groups_.host().system.visible());
}

}  // namespace aerolith

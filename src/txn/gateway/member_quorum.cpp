#include "txn/gateway/member_quorum.h"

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

std::map<RaftNode, std::string> MemberQuorum::call(const std::set<RaftNode>& nodes,
                                                   const std::string& request,
                                                   CancelToken& cancel) {
    std::vector<PeerNetwork::Request> requests;
    for (const RaftNode node : nodes) requests.push_back({node, request});
    std::map<RaftNode, std::string> replies;
    auto node = nodes.begin();
    for (Result<std::string>& reply : groups_.client().call_nodes(std::move(requests), cancel)) {
        if (reply.ok()) replies[*node] = std::move(*reply);
        ++node;
    }
    return replies;
}

Result<std::string> MemberQuorum::agree(GroupId group, const std::string& request,
                                        const AssignedGroups& assigned, const Align& align,
                                        CancelToken& cancel) {
    const CommitGroupsHost& host = groups_.host();
    const std::shared_ptr<RaftReplica> replica = host.find(group);
    if (!replica) return GroupClient::unavailable(group);
    const RaftNode trusted = host.disabled == GroupGuard::kMatchingReplies
                                 ? replica->leadership().leader
                                 : host.system.self();
    std::map<RaftNode, std::string> replies = call({trusted}, request, cancel);
    if (!replies.empty()) return std::move(replies[trusted]);

    std::set<RaftNode> others = TRY(planned_members(group));
    std::size_t needed = tolerated_member_faults(others) + 1;
    for (const GroupId each : assigned.groups)
        if (each != group && each != kSystemGroup)
            needed = std::max(needed, tolerated_member_faults(TRY(planned_members(each))) + 1);
    for (const RaftMember& member : replica->status().configuration)
        if (member.role == RaftRole::kVoter) others.insert(member.id);
    std::unique_lock lock(mutex_);
    const std::set<RaftNode> first = last_agreed_[group];
    lock.unlock();
    std::erase_if(others, [&](RaftNode node) {
        return node == trusted || first.contains(node) || !host.network.connected(node);
    });
    for (const std::set<RaftNode>& nodes : {first, others}) {
        TRY(cancel.check());
        replies.merge(call(nodes, request, cancel));
        if (align) align(replies);
        std::map<std::string_view, std::set<RaftNode>> senders;
        for (const auto& [node, reply] : replies) {
            std::set<RaftNode>& agreeing = senders[reply];
            agreeing.insert(node);
            if (agreeing.size() < needed) continue;
            lock.lock();
            last_agreed_[group] = agreeing;
            return reply;
        }
    }
    return GroupClient::unavailable(group);
}

Result<bool> MemberQuorum::do_members_confirm(GroupId group, const ConfirmResolved& request,
                                              bool tolerates_faults, CancelToken& cancel) {
    const std::set<RaftNode> members = TRY(planned_members(group));
    const std::size_t confirmed =
        call(members, encode_fields(ConfirmResolved::kKind, group, request), cancel).size();
    return members.size() - confirmed <= (tolerates_faults ? tolerated_member_faults(members) : 0);
}

Result<Timestamp> MemberQuorum::common_horizon(GroupId group, CancelToken& cancel) {
    std::set<RaftNode> members = TRY(planned_members(group));
    // A silent node would delay every handover beyond its timeout.
    const PeerNetwork& network = groups_.host().network;
    std::erase_if(members, [&](RaftNode node) { return !network.is_responsive(node); });
    Timestamp highest;
    for (const auto& [node, reply] :
         call(members, encode_fields(ReadHorizon::kKind, group), cancel))
        if (const auto horizon = decode_fields<Timestamp>(reply); horizon.ok())
            highest = std::max(highest, *horizon);
    return std::min(highest, groups_.host().system.visible());
}

}  // namespace aerolith

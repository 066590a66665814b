// Serves the requests of protocol/repair_messages.h.
#include "cluster/raft/raft_configuration.h"
#include "txn/group_service/group_service.h"
#include "txn/placement/group_repair.h"

namespace aerolith {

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

Result<std::string> GroupService::serve_repair(GroupMessage kind, GroupId group,
                                               std::string_view body, CancelToken& cancel) {
    if (host_.byzantine) return FieldReader::corrupt();
    if (kind == ListReplicas::kKind) return encode_fields(describe_replicas(groups_));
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
        return encode_fields(TRY(own->serve(ReadOwnership(), cancel)));
    const auto request = TRY(decode_fields<CorrectOwnership>(body));
    return encode_fields(TRY(own->serve(request, cancel)));
}

std::shared_ptr<GroupLeader> GroupService::leader_in_repair(GroupId group) {
    const std::lock_guard lock(mutex_);
    const auto found = leaders_in_repair_.find(group);
    return found == leaders_in_repair_.end() ? nullptr : found->second;
}

}  // namespace aerolith

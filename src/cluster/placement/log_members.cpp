#include "cluster/placement/log_members.h"

#include <algorithm>

#include "cluster/raft/raft_configuration.h"

namespace aerolith {

std::set<RaftNode> nodes_with_log(std::uint64_t group, const LogNeeds& needs,
                                  const RaftConfiguration& present) {
    const auto planned = needs.group_members.find(group);
    if (planned == needs.group_members.end()) return needs.nodes;
    std::set<RaftNode> members, voters;
    for (const RaftNode node : needs.nodes) {
        if (planned->second.contains(node)) members.insert(node);
        if (is_voter(present, node)) voters.insert(node);
    }
    return members.empty() ? voters : members;
}

std::optional<MemberChange> next_change(const RaftConfiguration& present, RaftNode self,
                                        const LogNeeds& needs, const std::set<RaftNode>& with_log,
                                        const std::function<bool(RaftNode)>& may_go) {
    using Kind = MemberChange::Kind;
    for (const RaftNode node : needs.nodes) {
        if (!find_member(present, node)) return MemberChange{Kind::kAdd, node};
    }
    for (const RaftNode node : with_log) {
        if (!is_voter(present, node)) return MemberChange{Kind::kPromote, node};
    }
    for (const RaftMember& member : present) {
        if (!needs.nodes.contains(member.id) && may_go(member.id))
            return MemberChange{Kind::kRemove, member.id};
    }
    if (!with_log.contains(self)) {
        const auto heir = std::ranges::find_if(
            with_log, [&](RaftNode node) { return needs.able.contains(node); });
        if (heir != with_log.end()) return MemberChange{Kind::kHandOver, *heir};
    }
    for (const RaftMember& member : present) {
        if (with_log.contains(member.id) || !needs.nodes.contains(member.id) || member.id == self)
            continue;
        if (member.role == RaftRole::kVoter) return MemberChange{Kind::kDemote, member.id};
        if (member.role == RaftRole::kStandby) return MemberChange{Kind::kRetire, member.id};
    }
    return std::nullopt;
}

}  // namespace aerolith

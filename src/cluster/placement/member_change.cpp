#include "cluster/placement/member_change.h"

#include <algorithm>

#include "cluster/raft/raft_configuration.h"

namespace aerolith {

/// Returns the target of a group that uses all nodes.
static std::set<RaftNode> all_staying_nodes(const MemberPlan& plan,
                                            const RaftConfiguration& present) {
    std::set<RaftNode> staying = plan.nodes;
    for (const RaftNode node : plan.leaving) staying.erase(node);
    // A leaving voter does not wait for a node that is down to get its copy, if three others have one.
    std::set<RaftNode> attainable = staying;
    for (const RaftNode node : plan.unreachable)
        if (!is_voter(present, node)) attainable.erase(node);
    const bool has_leaving_voter =
        std::ranges::any_of(plan.leaving, [&](RaftNode node) { return is_voter(present, node); });
    return has_leaving_voter && attainable.size() >= 3 ? attainable : staying;
}

bool keeps_quorum_without(RaftNode node, const RaftConfiguration& present, const MemberPlan& plan,
                          ReplicationMode mode) {
    std::set<RaftNode> voters = voters_of(present);
    voters.erase(node);
    const std::size_t quorum = quorum_of(mode, voters.size());
    for (const RaftNode other : plan.unreachable) voters.erase(other);
    return voters.size() >= quorum;
}

std::set<RaftNode> target_voters(std::uint64_t group, const MemberPlan& plan,
                                 const RaftConfiguration& present) {
    const auto planned = plan.group_members.find(group);
    if (planned == plan.group_members.end()) return all_staying_nodes(plan, present);
    std::set<RaftNode> members, voters;
    for (const RaftNode node : plan.nodes) {
        if (planned->second.contains(node)) members.insert(node);
        if (is_voter(present, node)) voters.insert(node);
    }
    return members.empty() ? voters : members;
}

std::optional<MemberChange> next_change(const RaftConfiguration& present, RaftNode self,
                                        const MemberPlan& plan, const std::set<RaftNode>& target,
                                        const std::function<bool(RaftNode)>& may_go) {
    using Kind = MemberChange::Kind;
    for (const RaftNode node : target) {
        if (!find_member(present, node)) return MemberChange{Kind::kAdd, node};
    }
    // The promotion of a node that is down would block all other changes until it times out.
    for (const RaftNode node : target) {
        if (!is_voter(present, node) && !plan.unreachable.contains(node))
            return MemberChange{Kind::kPromote, node};
    }
    const bool has_target = std::ranges::includes(voters_of(present), target);
    for (const RaftMember& member : present) {
        if (!has_target && member.role == RaftRole::kVoter) continue;
        const bool is_retired = member.role == RaftRole::kSpare && !target.contains(member.id);
        if (plan.nodes.contains(member.id) ? is_retired : may_go(member.id))
            return MemberChange{Kind::kRemove, member.id};
    }
    if (!has_target) return std::nullopt;
    if (!target.contains(self)) {
        const auto heir =
            std::ranges::find_if(target, [&](RaftNode node) { return plan.able.contains(node); });
        if (heir != target.end()) return MemberChange{Kind::kHandOver, *heir};
    }
    for (const RaftMember& member : present) {
        if (target.contains(member.id) || !plan.nodes.contains(member.id) || member.id == self)
            continue;
        if (member.role == RaftRole::kVoter) return MemberChange{Kind::kDemote, member.id};
        if (member.role == RaftRole::kStandby) return MemberChange{Kind::kRetire, member.id};
    }
    return std::nullopt;
}

}  // namespace aerolith

#include "cluster/groups/member_changes.h"

#include "cluster/groups/start_member_change.h"
#include "cluster/raft/raft_configuration.h"

namespace aerolith {

void MemberChanges::advance(RaftReplica& replica, const MemberPlan& plan) {
    Group& group = groups_[replica.group()];
    if (group.is_changing->load()) return;
    RaftConfiguration present = replica.status().configuration;
    // A node can fall silent during the sort, which must see one order, or it writes outside the vector.
    std::set<RaftNode> silent;
    for (const RaftMember& member : present)
        if (!replica.is_in_contact(member.id)) silent.insert(member.id);
    // A silent node is demoted first, so that a majority remains, and retired last, because that needs its answer.
    std::ranges::sort(present, {}, [&](const RaftMember& member) {
        const int if_silent = member.role == RaftRole::kVoter ? -1 : 1;
        return std::pair(silent.contains(member.id) ? if_silent : 0, member.id);
    });
    MemberPlan of_group = plan;
    of_group.able.erase(replica.planned_witness());
    const std::set<RaftNode> target = target_voters(replica.group(), plan, present);
    // A removed node stays until the plan has its replacement, which is promoted first.
    const auto planned = plan.group_members.find(replica.group());
    const auto may_go = [&](RaftNode node) {
        const bool awaits_plan = planned != plan.group_members.end() &&
                                 planned->second.size() > 1 && planned->second.contains(node);
        return !awaits_plan && may_go_(replica, node);
    };
    const std::optional<MemberChange> change =
        next_change(present, replica.self(), of_group, target, may_go);
    if (!change) return;
    using Kind = MemberChange::Kind;
    // A leaving node keeps receiving the system group's log, from which it learns of its removal.
    if (change->kind == Kind::kRetire && replica.group() == kSystemGroup) return;
    if ((change->kind == Kind::kDemote || change->kind == Kind::kRemove) &&
        is_voter(present, change->node) &&
        !keeps_quorum_without(change->node, present, plan, replica.replication()))
        return;
    start_member_change(replica, *change, group.is_changing);
}

}  // namespace aerolith

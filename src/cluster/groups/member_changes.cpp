#include "cluster/groups/member_changes.h"

#include "cluster/groups/start_member_change.h"

namespace aerolith {

void MemberChanges::advance(RaftReplica& replica, const LogNeeds& needs) {
    Group& group = groups_[replica.group()];
    if (group.is_changing->load()) return;
    RaftConfiguration present = replica.status().configuration;
    // A silent node is demoted first, so that a majority remains, and retired last, because that needs its answer.
    std::ranges::sort(present, {}, [&](const RaftMember& member) {
        const int if_silent = member.role == RaftRole::kVoter ? -1 : 1;
        return std::pair(replica.is_in_contact(member.id) ? 0 : if_silent, member.id);
    });
    LogNeeds of_group = needs;
    of_group.able.erase(replica.planned_witness());
    const std::set<RaftNode> with_log = nodes_with_log(replica.group(), needs, present);
    // A removed node stays until the plan has its replacement, which is promoted first.
    const auto planned = needs.group_members.find(replica.group());
    const auto may_go = [&](RaftNode node) {
        const bool awaits_plan = planned != needs.group_members.end() &&
                                 planned->second.size() > 1 && planned->second.contains(node);
        return !awaits_plan && may_go_(replica, node);
    };
    const std::optional<MemberChange> change =
        next_change(present, replica.self(), of_group, with_log, may_go);
    if (change) start_member_change(replica, *change, group.is_changing);
}

}  // namespace aerolith

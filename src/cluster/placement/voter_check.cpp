#include "cluster/placement/voter_check.h"

#include "cluster/membership/node_admin_state.h"
#include "cluster/shards/group_directory.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Returns the nodes that only one of the configurations has, or that have different roles.
static std::set<RaftNode> nodes_with_changed_roles(const RaftConfiguration& before,
                                                   const RaftConfiguration& after) {
    std::set<RaftNode> changed;
    for (const RaftMember& member : before)
        if (const RaftMember* same = find_member(after, member.id);
            !same || same->role != member.role)
            changed.insert(member.id);
    for (const RaftMember& member : after)
        if (!find_member(before, member.id)) changed.insert(member.id);
    return changed;
}

Result<bool> is_justified_configuration(MvccStore& store, std::uint64_t group,
                                        const std::set<RaftNode>& members,
                                        const RaftConfiguration& before,
                                        const RaftConfiguration& after, bool may_be_old) {
    const auto faults = [](std::size_t voters) {
        return max_faulty_voters(ReplicationMode::kByzantine, voters);
    };
    if (faults(count_voters(before)) == 0) return true;
    const std::set<RaftNode> changed = nodes_with_changed_roles(before, after);
    if (changed.size() != 1) return changed.empty();
    const RaftNode node = *changed.begin();
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    const GroupSpec* spec = directory.find(group);
    if (!spec) return false;
    NodeAdminStates states = TRY(read_admin_states(store));
    const auto stays = [&](RaftNode id) {
        return members.contains(id) && !states[id].decommissioning;
    };
    std::set<RaftNode> planned = spec->members.empty() ? members : spec->planned_voters();
    std::erase_if(planned, [&](RaftNode id) {
        return spec->members.empty() ? !stays(id) : !members.contains(id);
    });
    if (!find_member(before, node)) return planned.contains(node) || may_be_old;
    // A promotion can end long after the directory has changed again, so the addition has to justify it.
    if (!is_voter(before, node)) return true;
    if (planned.contains(node) && !may_be_old) return false;
    return !stays(node) || faults(count_voters(after)) >=
                               std::min(faults(count_voters(before)), faults(planned.size()));
}

}  // namespace aerolith

#include "cluster/placement/leader_plan.h"

#include <algorithm>
#include <map>
#include <vector>

namespace aerolith {

std::optional<LeadershipTransfer> next_leadership_transfer(RaftNode self, RaftNode system_leader,
                                                           std::span<const LedGroup> groups) {
    if (groups.size() == 1) {
        if (groups[0].leader != self || !groups[0].successors.contains(system_leader))
            return std::nullopt;
        return LeadershipTransfer{groups[0].group, system_leader};
    }
    std::map<RaftNode, std::vector<const LedGroup*>> led;
    for (const LedGroup& group : groups) led[group.leader].push_back(&group);
    const auto rank = [&](RaftNode node) {
        return std::pair(led[node].size(), node == system_leader);
    };
    const std::size_t own = led[self].size();
    std::optional<LeadershipTransfer> sideways;
    std::map<RaftNode, LeadershipTransfer> first_steps{{self, {}}};
    for (std::vector<RaftNode> level{self}; !level.empty();) {
        std::vector<RaftNode> next;
        for (const RaftNode node : level) {
            for (const LedGroup* group : led[node]) {
                for (const RaftNode to : group->successors) {
                    const LeadershipTransfer step =
                        node == self ? LeadershipTransfer{group->group, to} : first_steps[node];
                    if (first_steps.emplace(to, step).second) next.push_back(to);
                }
            }
        }
        // A node with as many leaderships as this one starts its own chain.
        std::erase_if(next, [&](RaftNode node) { return led[node].size() >= own; });
        if (next.empty()) break;
        const RaftNode lightest = std::ranges::min(next, {}, rank);
        if (led[lightest].size() + 1 < own) return first_steps[lightest];
        if (self == system_leader && !sideways) sideways = first_steps[lightest];
        level = std::move(next);
    }
    return sideways;
}

}  // namespace aerolith

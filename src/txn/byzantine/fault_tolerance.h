#pragma once

#include <algorithm>

#include "cluster/placement/group_plan.h"

namespace aerolith {

/// Returns whether a commit group with this many members tolerates a Byzantine node.
inline bool tolerates_byzantine_node(std::size_t members) {
    return members >= kByzantineCopies;
}

/// Returns whether table options keep an active commit group too small to tolerate a Byzantine node.
inline Result<bool> has_small_placed_group(MvccStore& store) {
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    return std::ranges::any_of(directory.groups, [](const GroupSpec& group) {
        return group.state == GroupSpec::State::kActive && group.policy != ReplicaPolicy() &&
               !group.policy.is_reference() && !tolerates_byzantine_node(group.members.size());
    });
}

}  // namespace aerolith

#pragma once

#include <optional>
#include <set>
#include <span>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// A commit group, its leader, and the other voters that could lead it.
struct LedGroup {
    std::uint64_t group = 0;
    RaftNode leader = 0;
    std::set<RaftNode> successors;
};

struct LeadershipTransfer {
    std::uint64_t group = 0;
    RaftNode to = 0;
    bool operator==(const LeadershipTransfer&) const = default;
};

/// Returns the transfer by which `self` helps to even out the leaderships, or nullopt. It is the first step of a shortest
/// chain of transfers that ends at a node with at least two fewer leaderships (an augmenting path). Without such a chain,
/// the system group's leader passes a group to a node that has one fewer.
///
/// A sole commit group goes to the system group's leader instead, so that its commits get their timestamps without a round
/// trip. `system_leader` is 0 if no node issues timestamps.
std::optional<LeadershipTransfer> next_leadership_transfer(RaftNode self, RaftNode system_leader,
                                                           std::span<const LedGroup> groups);

}  // namespace aerolith

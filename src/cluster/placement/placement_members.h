#pragma once

#include <set>

#include "cluster/membership/node_labels.h"

namespace aerolith {

/// The leader's view of the nodes, from which it plans the members of the commit groups.
struct PlacementMembers {
    std::set<RaftNode> all;   ///< all members of the cluster
    std::set<RaftNode> take;  ///< nodes eligible for new replicas
    LabelsOfNodes labels{};
    std::set<RaftNode> behind{};  ///< lagging nodes
    /// The lagging nodes that are eligible and connected, and thus likely to catch up soon.
    std::set<RaftNode> catching_up{};
    /// The nodes that are being decommissioned. They are in `all`, but groups are planned without them.
    std::set<RaftNode> leaving{};
};

}  // namespace aerolith

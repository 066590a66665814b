#pragma once

#include "txn/node/cluster_node.h"

namespace aerolith {

/// Removes the nodes `lost`, and rebuilds each commit group that has lost its quorum from a surviving replica. Returns once
/// these groups have all their replicas again. If the call is cancelled the work continues, and the same call waits for
/// it. Fails like plan_group_repairs().
Status repair_groups(ClusterNode& cluster, MvccStore& store, const std::set<RaftNode>& lost,
                     CancelToken& cancel, const ClusterAdministration::Progress& progress);

}  // namespace aerolith

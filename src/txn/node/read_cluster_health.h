#pragma once

#include "cluster/health/cluster_health.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// Returns the node's view of the cluster's health, for the layers that do not depend on `cluster`.
inline Result<ClusterHealth> read_cluster_health(const ClusterNode& node) {
    return node.membership().health();
}

}  // namespace aerolith

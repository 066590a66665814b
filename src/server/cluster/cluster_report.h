#pragma once

#include "server/cluster/node_client.h"

namespace aerolith {

/// Prints the cluster's nodes as seen by the queried node, and how many more failures the cluster can tolerate.
Status print_cluster_status(const NodeClientOptions& options);
/// Permanently removes `node` from the cluster and prints the resulting status.
Status decommission_node(const NodeClientOptions& options, std::uint64_t node);

enum class NodeChange : std::uint8_t { kDrain, kResume, kQuarantine, kEndQuarantine };

/// Applies `change` with ALTER NODE and prints the resulting status. The change lasts until it is reverted.
Status change_node(const NodeClientOptions& options, std::uint64_t node, NodeChange change);

}  // namespace aerolith

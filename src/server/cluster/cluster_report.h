#pragma once

#include "server/cluster/node_client.h"

namespace aerolith {

/// Prints the cluster's nodes and groups as seen by the queried node, how many more failures the cluster can tolerate,
/// and the tables that are unavailable.
Status print_cluster_status(const NodeClientOptions& options);
/// Fails if stopping `node` now would make some rows unavailable.
Status check_node_stop(const NodeClientOptions& options, std::uint64_t node);
/// Moves all replicas off `node`, removes it permanently, and prints the resulting status.
Status decommission_node(const NodeClientOptions& options, std::uint64_t node);

/// Records the queried node's approval of a proposal, and prints how many approvals are missing.
Status approve_cluster_change(const NodeClientOptions& options, const std::string& id);

enum class NodeChange : std::uint8_t { kDrain, kResume, kQuarantine, kEndQuarantine };

/// Applies `change` with ALTER NODE and prints the resulting status. The change lasts until it is reverted.
Status change_node(const NodeClientOptions& options, std::uint64_t node, NodeChange change);

}  // namespace aerolith

#pragma once

#include "server/cluster/node_client.h"

namespace aerolith {

/// Implements `aerolith cluster repair`: repairs the groups of the nodes `lost`, prints which rows may be missing,
/// rebuilds the indexes that no longer match their tables, and checks the foreign keys. Fails if a problem remains.
Status repair_cluster(const NodeClientOptions& options, const std::vector<std::uint64_t>& lost);

}  // namespace aerolith

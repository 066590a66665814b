#pragma once

#include "cluster/membership/cluster_version.h"
#include "txn/node/node_storage.h"

namespace aerolith {

/// Returns the format version for the backup files that this node writes. Every binary that may run in its cluster can
/// read that version.
/// REQUIRES: the data to be written has been applied on this node.
inline Result<std::uint32_t> written_version(NodeStorage& storage) {
    return storage.cluster() ? read_cluster_version(storage.store()) : newest_cluster_version();
}

}  // namespace aerolith

#pragma once

#include "cluster/cluster_version.h"
#include "txn/node_storage.h"

namespace aerolith {

/// Of the files that the node writes: every program that may run in its cluster reads them. REQUIRES: what goes into them is applied.
inline Result<std::uint32_t> written_version(NodeStorage& storage) {
    return storage.cluster() ? read_cluster_version(storage.store()) : newest_cluster_version();
}

}  // namespace aerolith

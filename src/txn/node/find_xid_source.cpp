#include "txn/node/find_xid_source.h"

#include "txn/commit/xid_registry.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"

namespace aerolith {

XidSource* find_xid_source(NodeStorage& storage) {
    if (ClusterNode* cluster = storage.cluster()) return cluster->transactions().xids();
    return storage.xids();
}

}  // namespace aerolith

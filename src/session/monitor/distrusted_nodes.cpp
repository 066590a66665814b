#include "session/monitor/distrusted_nodes.h"

#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"

namespace aerolith {

Result<std::size_t> distrusted_nodes(NodeStorage& storage) {
    const ClusterNode* cluster = storage.cluster();
    if (!cluster || cluster->replica().replication() != ReplicationMode::kByzantine ||
        TRY(read_node_organizations(storage.store())).empty())
        return std::size_t{0};
    return max_faulty_voters(ReplicationMode::kByzantine,
                             count_voters(cluster->replica().status().configuration));
}

}  // namespace aerolith

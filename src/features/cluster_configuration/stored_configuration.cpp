#include "features/cluster_configuration/stored_configuration.h"

#include "storage/mvcc/mvcc_store.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"

namespace aerolith {

bool forbids_cluster_configuration(NodeStorage& storage) {
    const ClusterNode* cluster = storage.cluster();
    return cluster && cluster->replica().replication() == ReplicationMode::kByzantine;
}

Result<StoredConfiguration> read_stored_configuration(NodeStorage& storage) {
    // A faulty node could commit the row without the checks of the SQL functions.
    if (forbids_cluster_configuration(storage)) return StoredConfiguration();
    RowBuffer row;
    if (!TRY(storage.store().get(StoredConfiguration::key(), Timestamp{UINT64_MAX}, row)))
        return StoredConfiguration();
    return decode_fields<StoredConfiguration>(row.view());
}

}  // namespace aerolith

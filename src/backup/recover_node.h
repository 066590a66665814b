#pragma once

#include "cluster/state/salvage.h"

namespace aerolith {

/// The options of recover_node(). `survivor` and `target` are absolute paths of data directories.
struct RecoveryOptions {
    std::string survivor, target;
    bool accepts_incomplete_tables = false;
    std::string master_key;  ///< see KeyManager::open()
};

/// The result of recover_node().
struct Recovery {
    RaftNode node = 0;
    SalvagedLog log;
    std::vector<std::string>
        incomplete_tables;  ///< "database.schema.table" or "database (ledger history)"
};

/// Builds a standalone database in `options.target` from the data directory of a stopped cluster node, which is left
/// unchanged. The target directory is created atomically. Fails with 55000 if the node lacks rows of some tables,
/// unless `accepts_incomplete_tables` is set.
Result<Recovery> recover_node(const RecoveryOptions& options);

}  // namespace aerolith

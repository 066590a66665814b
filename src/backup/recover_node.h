#pragma once

#include "backup/salvage/salvage.h"

namespace aerolith {

/// The options of recover_node(). `survivor` and `target` are absolute paths of data directories.
struct RecoveryOptions {
    std::string survivor, target;
    bool accepts_incomplete_tables = false;
    /// Whether to keep SalvagedLog::uncertain_commits; nullopt if the operator has not chosen.
    std::optional<bool> keeps_uncertain;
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
/// unless `accepts_incomplete_tables` is set, and if there are uncertain transactions but no choice about them.
Result<Recovery> recover_node(const RecoveryOptions& options);

}  // namespace aerolith

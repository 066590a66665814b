#pragma once

#include "cluster/salvage.h"

namespace aerolith {

/// Directories are absolute paths.
struct RecoveryOptions {
    std::string survivor, target;
    bool accepts_incomplete_tables = false;
};

struct Recovery {
    RaftNode node = 0;
    SalvagedLog log;
    std::vector<std::string> incomplete_tables;  ///< "database.schema.table"
};

/// Makes a database on its own of what a stopped member of a cluster has, whose directory stays as it is. The
/// target is there whole or not at all. 55000: tables lack rows, and that is not accepted.
Result<Recovery> recover_node(const RecoveryOptions& options);

}  // namespace aerolith

#pragma once

#include "replication/stream/change_stream.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// The services of a node that its change stream uses. All must be thread-safe and outlive the stream.
struct ChangeStreamHost {
    TransactionManager& transactions;
    /// Returns the latest committed catalog of a database.
    std::function<Result<CatalogPtr>(Oid database)> catalog;
    /// Returns the server-wide value of an integer setting.
    std::function<std::int64_t(std::string_view name)> setting;
    /// Returns whether this node is the leader or runs in single-node mode.
    std::function<bool()> leads;
    std::function<void(Severity, const std::string&)> report;
};

/// Returns the change stream of a node, and starts its background maintenance.
std::unique_ptr<ChangeStream> open_change_stream(ChangeStreamHost host);

}  // namespace aerolith

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "session/state/session_hooks.h"
#include "types/value.h"

namespace aerolith {

class RemoteConnection;
class RemoteTransaction;

/// The connections of one session to other servers.
struct RemoteLinks final : SessionHooks {
    struct Link {
        std::shared_ptr<RemoteConnection> connection;
        /// The number of open cursors, if dblink_open() began the remote transaction; otherwise 0.
        int cursors = 0;
    };
    /// The connections of dblink by name. The key of the unnamed connection is nullopt.
    std::map<std::optional<std::string>, Link> named;
    /// The transactions of postgres_fdw by server and the role of the user mapping. Their connections are closed when the local transaction ends.
    std::map<std::pair<Oid, Oid>, std::shared_ptr<RemoteTransaction>> of_transaction;

    bool has_state() const override { return !named.empty(); }
    Status before_commit(bool prepares) override;
    void end_savepoint(std::size_t position, bool keeps) override;
    void end_transaction() override { of_transaction.clear(); }
};

}  // namespace aerolith

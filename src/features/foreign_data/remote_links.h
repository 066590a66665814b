#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "session/state/session_hooks.h"
#include "types/value.h"

namespace aerolith {

class RemoteConnection;

/// The connections of one session to other servers.
struct RemoteLinks final : SessionHooks {
    struct Link {
        std::shared_ptr<RemoteConnection> connection;
        /// The number of open cursors, if dblink_open() began the remote transaction; otherwise 0.
        int cursors = 0;
    };
    /// The connections of dblink by name. The key of the unnamed connection is nullopt.
    std::map<std::optional<std::string>, Link> named;
    /// The connections of postgres_fdw by server and role. They are closed when the local transaction ends.
    std::map<std::pair<Oid, Oid>, std::shared_ptr<RemoteConnection>> of_transaction;
    std::uint64_t last_cursor = 0;  ///< numbers the remote cursors of postgres_fdw

    bool has_state() const override { return !named.empty(); }
    void end_transaction() override { of_transaction.clear(); }
};

}  // namespace aerolith

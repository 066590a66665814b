#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "session/backend/replay_state.h"
#include "types/value.h"

namespace aerolith {

class RemoteConnection;

/// The connections of one session to other servers, and its state for replaying their changes.
struct RemoteLinks {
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
    std::int64_t dblink_transaction =
        -1;  ///< the start time of the last transaction that used dblink
    ReplayState replay;
};

}  // namespace aerolith

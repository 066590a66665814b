#pragma once

#include <memory>

#include "common/result.h"
#include "txn/writes/change_origin.h"

namespace aerolith {

class SessionSlot;

/// The state of a session that replays the changes of another server.
struct ReplayState {
    ChangeOrigin origin;  ///< set by pg_replication_origin_session_setup() and ..._xact_setup()
    std::shared_ptr<SessionSlot>
        claim;  ///< holds the lock that keeps other sessions from using the origin
    bool is_apply_worker = false;
};

}  // namespace aerolith

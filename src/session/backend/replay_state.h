#pragma once

#include <memory>

#include "common/result.h"
#include "txn/writes/change_origin.h"

namespace aerolith {

class Backend;
class SessionSlot;

/// The state of a session that replays the changes of another server.
struct ReplayState {
    ChangeOrigin origin;  ///< set by pg_replication_origin_session_setup() and ..._xact_setup()
    std::shared_ptr<SessionSlot>
        claim;  ///< holds the lock that keeps other sessions from using the origin
    bool is_apply_worker = false;
};

/// Returns the replay state of `session`.
ReplayState& replay_state(Backend& session);
/// If the session has an origin, tags its transaction with it and advances the origin atomically with the commit. With
/// `prepares`, fails with 0A000 if the origin would advance.
Status record_origin(Backend& session, bool prepares);

}  // namespace aerolith

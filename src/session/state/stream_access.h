#pragma once

#include "replication/stream/change_stream.h"
#include "session/instance_parts.h"
#include "session/state/session_context.h"

namespace aerolith {

/// Returns the change stream of the session's node.
inline ChangeStream& change_stream(SessionContext& session) {
    return *session.process().node.changes;
}

/// Returns the identity under which the session acquires slots.
inline SlotUser slot_user(SessionContext& session) {
    return {session.process().id, session.database(), session.cancel_token()};
}

}  // namespace aerolith

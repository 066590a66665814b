#pragma once

#include <memory>

#include "session/session.h"
#include "wire/peer.h"
#include "wire/shared.h"

namespace aerolith {

/// The outcome of a successful startup.
struct StartedSession {
    std::unique_ptr<Session> session;
    std::unique_ptr<ReplicationCommands> replication;    ///< only with replication=database
    std::shared_ptr<const std::string> long_cancel_key;  ///< only with protocol 3.2
};

/// Runs the startup phase on the connection's fiber: SSL and GSS requests, cancel requests, the startup packet and
/// authentication. Returns the new session, or no session if the connection must be closed. Any error for the client has
/// then been appended to the output.
StartedSession start_up(Peer& peer, WireShared& shared);

}  // namespace aerolith

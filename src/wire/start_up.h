#pragma once

#include <memory>

#include "session/session.h"
#include "wire/peer.h"
#include "wire/shared.h"

namespace aerolith {

/// Runs the startup phase on the connection's fiber: SSL and GSS requests, cancel requests, the startup packet and
/// authentication. Returns the new session, or nullptr if the connection must be closed. Any error for the client has
/// then been appended to the output.
std::unique_ptr<Session> start_up(Peer& peer, WireShared& shared);

}  // namespace aerolith

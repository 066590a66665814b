#pragma once

#include <string_view>

#include "wire/peer.h"
#include "wire/shared.h"

namespace aerolith {

/// Finds the pg_hba.conf rule for the connection and authenticates the client with its method. Fails with the same
/// errors as PostgreSQL. Returns the value of SessionOptions::system_user.
Result<std::string> authenticate(Peer& peer, WireShared& shared, const SessionOptions& asked);

}  // namespace aerolith

#pragma once

#include <string_view>

#include "wire/peer.h"
#include "wire/shared.h"

namespace aerolith {

/// Finds the rule for the connection and makes the client prove who he is. Errors are PostgreSQL's.
Status authenticate(Peer& peer, WireShared& shared, const SessionOptions& asked);

}  // namespace aerolith

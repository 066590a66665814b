#pragma once

#include "features/foreign_data/remote_connection.h"

namespace aerolith {

class CancelToken;

/// Blocks the thread briefly. Returns whether the socket is ready for `events`, or closed.
bool poll_remote(const pg_conn* connection, short events);

/// Reserves one of the node's connections to other servers until the last copy of the result is destroyed. Fails with
/// 53300. The limit leaves file descriptors for storage and clients, and bounds the helper threads.
Result<std::shared_ptr<void>> reserve_remote_slot();

/// Connects on a helper thread, which holds `slot`. The caller owns the result and must check its status. A
/// cancellation does not wait for the thread, because libpq cannot be interrupted while it resolves a name or computes
/// a password hash.
Result<pg_conn*> connect_in_background(const ForeignOptions& options, std::shared_ptr<void> slot,
                                       CancelToken& cancel);

}  // namespace aerolith

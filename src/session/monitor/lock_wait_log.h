#pragma once

#include "session/instance_parts.h"

// Implements log_lock_waits. In a cluster a session waits inside a call to the leader, so it cannot log the wait itself.
namespace aerolith {

/// Starts a service that logs the long lock waits of all sessions of the node once per second.
std::unique_ptr<Service> start_lock_wait_logger(Instance::Parts& node);

/// Logs the long lock waits of a session that have not been logged yet. Called by the session after each request.
void log_ended_lock_waits(std::int32_t process_id, Activity& activity, Instance::Parts& node);

}  // namespace aerolith

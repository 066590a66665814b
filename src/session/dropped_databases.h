#pragma once

#include "session/instance.h"

namespace aerolith {

/// Terminates this node's clients whose database no longer exists. DROP DATABASE does not wait for the sessions of a node
/// that is unreachable, or that it may not control. Thread-safe.
void end_sessions_of_dropped_databases(Instance::Parts& parts);

}  // namespace aerolith

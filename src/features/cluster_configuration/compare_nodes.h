#pragma once

#include "session/session_function.h"

namespace aerolith {

/// Returns the rows of aerolith.node_configuration. Waits for the other nodes.
SetRows compare_configuration(std::span<const Value> arguments, SessionContext& session);

}  // namespace aerolith

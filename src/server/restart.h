#pragma once

#include <string>

#include "common/result.h"

namespace aerolith {

/// Makes the server stop as on SIGTERM and then restart. `why` is logged. Thread-safe; repeated calls have no effect.
void request_restart(const std::string& why);
bool restart_requested();

/// Re-executes the binary with the same arguments and process ID, which ends all running threads. Returns only on
/// failure.
Error restart_process();

}  // namespace aerolith

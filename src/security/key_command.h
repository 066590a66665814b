#pragma once

#include <string>

#include "common/result.h"

namespace aerolith {

/// Runs a shell command that prints a master key, and returns its standard output. Blocks the calling thread. Fails with
/// F0000 if the command fails, or has not ended after a minute.
Result<std::string> run_key_command(const std::string& command);

}  // namespace aerolith

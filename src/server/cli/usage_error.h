#pragma once

#include <string>

namespace CLI {
class App;
}

namespace aerolith {

/// The exit code for a command line that is not valid.
inline constexpr int kUsageExitCode = 2;

/// Prints to standard error why `app` could not parse its arguments, and suggests the closest command or option for a
/// misspelt one. `reason` is CLI11's message.
void report_usage_error(const CLI::App& app, const std::string& reason);

}  // namespace aerolith

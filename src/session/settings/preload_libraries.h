#pragma once

#include <string_view>

#include "common/result.h"

// The values of session_preload_libraries and local_preload_libraries. Only built-in modules can be listed.
namespace aerolith {

/// Fails with 0A000 for the first library in the comma-separated `list` that is not built in.
Status check_preload_libraries(std::string_view list);
/// Returns whether `list` names `library`, with or without quotes, "$libdir/" and ".so".
bool preloads_library(std::string_view list, std::string_view library);

}  // namespace aerolith

#pragma once

#include <filesystem>

#include "session/settings/setting_files.h"

namespace aerolith {

/// Returns the path of the server log, which is absolute or relative to the data directory. Returns an empty string if
/// the server logs to standard error.
inline std::string log_file_path(const SettingFiles& settings) {
    if (settings.value("logging_collector") != "on") return {};
    return std::filesystem::path(settings.value("log_directory")) /
           (settings.value("log_destination") == "jsonlog" ? "aerolith.json" : "aerolith.log");
}

}  // namespace aerolith

#pragma once

#include <string>

#include "session/monitor/log_message.h"

namespace aerolith {

class SettingFiles;

/// The log has the form of PostgreSQL's, and goes to standard error until its settings say otherwise.
/// `level`: of what the server says of itself: debug, info, warning or error.
void start_log(const std::string& level);
/// Follows log_line_prefix, log_destination, logging_collector, log_directory and log_rotation_size.
void configure_log(const SettingFiles& settings, const std::string& data_directory);

// Thread-safe.
void write_log(Severity severity, const std::string& text);
void write_log_message(const LogMessage& record);

}  // namespace aerolith

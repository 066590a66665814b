#pragma once

#include <string>

#include "monitoring/log_message.h"

namespace aerolith {

class SettingFiles;

/// Starts the server log, which uses PostgreSQL's format and goes to standard error until configure_log() redirects it.
/// `level` is the minimum severity for write_log(): "debug", "info", "warning" or "error".
void start_log(const std::string& level);
/// Applies the settings log_line_prefix, log_destination, logging_collector, log_directory, log_rotation_size,
/// aerolith.log_max_length and aerolith.log_rate_limit.
void configure_log(const SettingFiles& settings, const std::string& data_directory);

// Logs a message of the server itself, unless it is below the level given to start_log(). Thread-safe.
void write_log(Severity severity, const std::string& text);
/// Like write_log(), for messages about connections. They share one aerolith.log_rate_limit.
void write_connection_log(Severity severity, const std::string& text);
/// Logs `record`, even if it is below the level given to start_log(). Thread-safe.
void write_log_message(const LogMessage& record);

}  // namespace aerolith

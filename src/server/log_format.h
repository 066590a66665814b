#pragma once

#include "session/monitor/log_message.h"

// PostgreSQL 15 manual: log_line_prefix in 20.8.3, jsonlog in 20.8.5. `now`: microseconds of Unix; times
// are shown in UTC. Neither ends in a line break.
namespace aerolith {

/// The message, then DETAIL, HINT, QUERY, CONTEXT and STATEMENT. Lines within them begin with a tab,
/// so that no text of a client can pass for an entry.
std::string text_log_lines(const LogMessage& record, std::string_view prefix, std::int64_t now);
std::string json_log_line(const LogMessage& record, std::int64_t now);

}  // namespace aerolith

#pragma once

#include "monitoring/log_message.h"

// Log entry formats, following the PostgreSQL 15 manual: log_line_prefix in 20.8.3, jsonlog in 20.8.5. `now` is Unix
// time in microseconds, and times are shown in UTC. The results have no trailing newline.
namespace aerolith {

/// Formats the message, followed by DETAIL, HINT, QUERY, CONTEXT and STATEMENT lines. Continuation lines begin with a
/// tab, so that client-supplied text cannot forge a log entry.
std::string text_log_lines(const LogMessage& record, std::string_view prefix, std::int64_t now);
/// Formats `record` as one jsonlog object.
std::string json_log_line(const LogMessage& record, std::int64_t now);

}  // namespace aerolith

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/error.h"

namespace aerolith {

/// The session from which a log message originates.
struct LogOrigin {
    std::int32_t process_id = 0;
    std::string_view user, database, application, client_address;
    int client_port = -1;
    std::int64_t backend_start = 0;  ///< microseconds since the Unix epoch
    std::uint64_t line = 0;  ///< log line number within the session, from 1
};

/// One entry of the server log. Its references are valid only during the call that writes it.
struct LogMessage {
    const Diagnostic& diagnostic;
    std::string_view statement = {};  ///< the related statement; empty to omit it
    const LogOrigin* session = nullptr;  ///< nullptr for a message of the server itself
    /// If not empty, a client can cause this message at will. Names the party whose aerolith.log_rate_limit it uses.
    std::string_view charged_to = {};
};

}  // namespace aerolith

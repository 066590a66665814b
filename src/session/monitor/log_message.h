#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/error.h"

namespace aerolith {

/// The session that something in the log is about.
struct LogOrigin {
    std::int32_t process_id = 0;
    std::string_view user, database, application, client_address;
    int client_port = -1;
    std::int64_t backend_start = 0;  ///< microseconds of Unix
    std::uint64_t line = 0;          ///< of the session's, from 1
};

/// What goes to the server's log in one piece. Lives for the call that writes it.
struct LogMessage {
    const Diagnostic& diagnostic;
    std::string_view statement = {};     ///< that it is about; empty: none is shown
    const LogOrigin* session = nullptr;  ///< null: the server speaks of itself
};

}  // namespace aerolith

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "session/session.h"

namespace aerolith {

/// The newest supported protocol is 3.2, which differs from 3.0 in the length of cancel keys. 3.1 was never defined.
inline constexpr int kLatestMinorVersion = 2;

/// A parsed StartupMessage.
struct StartUpPacket {
    int minor_version = 0;
    /// The user, the database (which defaults to the user name) and the settings.
    SessionOptions session;
    /// The requested protocol extensions ("_pq_." options), none of which is supported.
    std::vector<std::string> unknown_options;
    bool is_replication = false;  ///< replication=database
};

/// Parses a StartupMessage. `body` begins with the protocol version. Fails with the same errors as PostgreSQL.
Result<StartUpPacket> parse_start_up_packet(std::string_view body);

/// Parses the `options` startup parameter, such as "-c name=value --name=value", into name and value pairs. A backslash
/// escapes the next character. Fails with 42601 for any other argument.
Result<std::vector<std::pair<std::string, std::string>>> parse_command_line_options(
    std::string_view text);

}  // namespace aerolith

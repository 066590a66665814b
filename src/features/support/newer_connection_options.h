#pragma once

#include <string_view>

namespace aerolith {

/// A connection option of PostgreSQL 16 to 18 that the linked libpq may lack. Foreign servers store any value, so that
/// dumps restore, but a connection then accepts only the value that describes the older libpq.
struct NewerConnectionOption {
    std::string_view name, supported_value;
};

inline constexpr NewerConnectionOption kNewerConnectionOptions[] = {
    {"gssdelegation", "0"},
    {"load_balance_hosts", "disable"},
    {"max_protocol_version", "3.0"},
    {"min_protocol_version", "3.0"},
    {"require_auth", ""},
    {"sslcertmode", "allow"},
    {"sslnegotiation", "postgres"},
    {"use_scram_passthrough", "false"},
};

}  // namespace aerolith

#pragma once

#include <string>
#include <string_view>

namespace aerolith {

/// Normalizes a password for SCRAM using SASLprep (RFC 4013). Like PostgreSQL and its clients, returns the password
/// unchanged if SASLprep rejects it or it is not valid UTF-8.
std::string saslprep(std::string_view password);

}  // namespace aerolith

#pragma once

#include <string_view>

namespace aerolith {

/// The PostgreSQL version that the server reports to clients.
inline constexpr std::string_view kPostgresVersion = "15.20";
inline constexpr std::string_view kPostgresVersionNumber = "150020";

}  // namespace aerolith

#pragma once

#include <string_view>

namespace aerolith {

/// A release of PostgreSQL, as server_version and server_version_num show it.
struct PostgresVersion {
    std::string_view major, text, number;
};

/// The values of aerolith.announced_version. The first is the version that the server implements.
inline constexpr PostgresVersion kPostgresVersions[] = {{"18", "18.6", "180006"},
                                                        {"17", "17.12", "170012"},
                                                        {"16", "16.16", "160016"},
                                                        {"15", "15.20", "150020"}};

}  // namespace aerolith

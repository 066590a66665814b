#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

// The indexes of temporary tables have the highest ids. In a cluster, their keys belong to no group: each node stores
// those of its own sessions. See docs/internals/temporary-tables.md.

inline constexpr std::uint32_t kFirstLocalIndex = 0xe0000000;
inline constexpr std::string_view kFirstLocalKey{"\xe0\0\0\0", 4};

/// Returns the id that replaces a new OID. It repeats after 500 million OIDs.
inline std::uint32_t local_index(std::uint32_t oid) {
    return kFirstLocalIndex + oid % (UINT32_MAX - kFirstLocalIndex);
}

}  // namespace aerolith

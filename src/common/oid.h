#pragma once

#include <cstdint>

namespace aerolith {

/// PostgreSQL's object identifier. 0 is invalid; objects of users start at 16384.
using Oid = std::uint32_t;

inline constexpr Oid kInvalidOid = 0;
/// Types below it are built in; from here on they are in the catalog, those of the system first.
inline constexpr Oid kFirstCatalogType = 12000;
inline constexpr Oid kFirstUserOid = 16384;

}  // namespace aerolith

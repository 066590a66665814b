#pragma once

#include <cstdint>

namespace aerolith {

/// PostgreSQL's object identifier. 0 is invalid; user-defined objects start at 16384.
using Oid = std::uint32_t;

inline constexpr Oid kInvalidOid = 0;
/// Types with a lower OID are built in. Types from this OID on are stored in the catalog, system types first.
inline constexpr Oid kFirstCatalogType = 12000;
inline constexpr Oid kFirstUserOid = 16384;

}  // namespace aerolith

#pragma once

#include "common/oid.h"

namespace aerolith {

/// The OIDs of a range type, its element type and its multirange type, as in pg_range.
struct RangeTypeInfo {
    Oid range, element, multirange;
};

/// The OIDs of the polymorphic range pseudo-types. All such arguments of one call resolve to the same range type.
inline constexpr Oid kAnyRange = 3831, kAnyMultirange = 4537;
inline constexpr Oid kAnyCompatibleRange = 5080, kAnyCompatibleMultirange = 4538;

/// Returns the entry for a range or multirange type, or nullptr for any other type.
const RangeTypeInfo* find_range_type(Oid type);

}  // namespace aerolith

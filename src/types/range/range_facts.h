#pragma once

#include "common/oid.h"

namespace aerolith {

/// A range type, what it is of, and the type of several ranges: pg_range.
struct RangeFacts {
    Oid range, element, multirange;
};

/// Any of them, as an argument; which of them all such arguments of a call have.
inline constexpr Oid kAnyRange = 3831, kAnyMultirange = 4537;
inline constexpr Oid kAnyCompatibleRange = 5080, kAnyCompatibleMultirange = 4538;

/// By the range's or the multirange's OID; null for all other types.
const RangeFacts* find_range_facts(Oid type);

}  // namespace aerolith

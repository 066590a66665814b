#pragma once

#include "common/oid.h"

/// What planner/bind/collations.h makes of COLLATE.
namespace aerolith::collation_function {

inline constexpr Oid kMark = 15950;   // (value, collation): the value
inline constexpr Oid kKey = 15951;    // (text, collation): a text that compares as it does there
inline constexpr Oid kOfKey = 15952;  // (key): the text again

}  // namespace aerolith::collation_function

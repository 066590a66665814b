#pragma once

#include "common/oid.h"

/// What planner/bind/collations.h makes of COLLATE.
namespace aerolith::collation_function {

inline constexpr Oid kMark = 15950;   // (value, collation): the value
inline constexpr Oid kKey = 15951;    // (text, collation): a text that compares as it does there
inline constexpr Oid kOfKey = 15952;  // (key): the text again
// (text, collation): lower(), upper() and initcap() under the collation
inline constexpr Oid kLower = 15954, kUpper = 15955, kInitcap = 15956;

}  // namespace aerolith::collation_function

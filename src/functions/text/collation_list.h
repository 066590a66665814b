#pragma once

#include "common/oid.h"

/// OIDs of the internal functions into which the planner (planner/bind/collations.h) rewrites COLLATE.
namespace aerolith::collation_function {

inline constexpr Oid kMark = 15950;  // (value, collation): returns the value
inline constexpr Oid kKey = 15951;  // (text, collation): returns a sort key
inline constexpr Oid kOfKey = 15952;  // (key): returns the original text
// (text, collation): lower(), upper() and initcap() under the collation
inline constexpr Oid kLower = 15954, kUpper = 15955, kInitcap = 15956;

}  // namespace aerolith::collation_function

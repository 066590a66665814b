#pragma once

#include "common/oid.h"

// OIDs of the internal functions into which the planner (planner/bind/collations.h) rewrites COLLATE.
namespace aerolith::collation_function {

// (value, collation): tags the value with a collation and returns it unchanged
inline constexpr Oid kMark = 15950;
inline constexpr Oid kKey = 15951;    // (text, collation): returns the text's sort key
inline constexpr Oid kOfKey = 15952;  // (sort key): returns the text that kKey encoded
// (text, collation): lower(), upper() and initcap() under the collation
inline constexpr Oid kLower = 15954, kUpper = 15955, kInitcap = 15956, kCasefold = 15847;

}  // namespace aerolith::collation_function

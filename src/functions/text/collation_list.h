#pragma once

#include "common/oid.h"

// OIDs of the internal functions into which the planner (planner/bind/collations.h) rewrites COLLATE.
namespace aerolith::collation_function {

// (value, collation): tags the value with a collation and returns it unchanged
inline constexpr Oid kMark = 15950;
// (value, rule): returns the value's reversible key; see collation_key.h
inline constexpr Oid kKey = 15951;
inline constexpr Oid kOfKey = 15952;  // (key): returns the value that kKey encoded
// (value, rule): returns the value's comparison key, for a rule with a nondeterministic collation
inline constexpr Oid kComparisonKey = 15953;
// (value, collation): returns the key of a value that a user-defined class compares; see collation_tag.h
inline constexpr Oid kClassKey = 16000;
// pg_collation_for(), which the binder replaces with its result
inline constexpr Oid kCollationFor = 3162;
// (text, collation): lower(), upper() and initcap() under the collation
inline constexpr Oid kLower = 15954, kUpper = 15955, kInitcap = 15956, kCasefold = 15847;
// (arguments..., collation): LIKE, strpos(), replace() and split_part() under a nondeterministic collation
inline constexpr Oid kLike = 15881, kStrpos = 15882, kReplace = 15883, kSplitPart = 15884;
// (text, patterns, is_negated, all, collation): [NOT] LIKE ANY or ALL under a nondeterministic collation
inline constexpr Oid kLikeAny = 15888;
// (text, delimiter, null_text, collation): string_to_array() under a nondeterministic collation
inline constexpr Oid kStringToArray = 15886;
// (arguments..., rule): array_remove() and array_replace() under a nondeterministic collation
inline constexpr Oid kArrayRemove = 15889, kArrayReplace = 15890;

}  // namespace aerolith::collation_function

#pragma once

#include "common/oid.h"

namespace aerolith {

/// aerolith.mask(column, value), which turns a policy into a column mask. The binder takes the call apart.
inline constexpr Oid kMaskFunction = 15760;
/// aerolith_masked(value, description), which encloses a mask or a row policy in a plan. It returns `value`, and conceals
/// the errors and notices of its computation, which could quote a stored value.
inline constexpr Oid kMaskedValueFunction = 15764;

}  // namespace aerolith

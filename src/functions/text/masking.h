#pragma once

#include "common/oid.h"

namespace aerolith {

/// aerolith.mask(column, value), which turns a policy into a column mask. The binder takes the call apart.
inline constexpr Oid kMaskFunction = 15760;
/// aerolith_masked(value, column name), which encloses a mask in a plan. It returns `value`, and replaces the errors of
/// its computation, which could quote the stored value.
inline constexpr Oid kMaskedValueFunction = 15764;

}  // namespace aerolith

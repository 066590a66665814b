#pragma once

#include "common/oid.h"

namespace aerolith {

/// aerolith.mask(column, value), which turns a policy into a column mask. The binder takes the call apart.
inline constexpr Oid kMaskFunction = 15760;

}  // namespace aerolith

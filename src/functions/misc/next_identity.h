#pragma once

#include "common/oid.h"

namespace aerolith {

/// nextval() as the default of an identity column calls it. SQL cannot: it takes an `internal`.
inline constexpr Oid kNextIdentityFunction = 15906;

}  // namespace aerolith

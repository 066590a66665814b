#pragma once

#include "common/oid.h"

namespace aerolith {

/// OID of the variant of nextval() that the default of an identity column calls. It takes an argument of type
/// `internal`, so it cannot be called from SQL.
inline constexpr Oid kNextIdentityFunction = 15906;

}  // namespace aerolith

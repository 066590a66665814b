#pragma once

#include "common/oid.h"

namespace aerolith {

/// Returns true if `type` is `part` or contains it at any depth, as a field, array element or domain base type.
bool type_contains(Oid type, Oid part);

}  // namespace aerolith

#pragma once

#include "common/oid.h"

namespace aerolith {

/// Returns true if `type` is `part` or contains it at any depth, as a field, array element or domain base type.
bool type_contains(Oid type, Oid part);
/// Returns whether takes_collation_tag() is true of an element or field of `type`, at any depth.
bool contains_collation_tag(Oid type);

}  // namespace aerolith

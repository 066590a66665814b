#pragma once

#include "common/oid.h"

namespace aerolith {

/// Whether values of `type` are of `part`, or have such as fields or elements, at any depth.
bool is_made_of(Oid type, Oid part);

}  // namespace aerolith

#pragma once

#include "common/oid.h"

namespace aerolith {

/// The pseudo-types that the functions of triggers return.
inline constexpr Oid kTriggerType = 2279, kEventTriggerType = 3838;

}  // namespace aerolith

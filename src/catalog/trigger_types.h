#pragma once

#include "common/oid.h"

namespace aerolith {

/// The pseudo-types that trigger functions and event trigger functions return.
inline constexpr Oid kTriggerType = 2279, kEventTriggerType = 3838;

}  // namespace aerolith

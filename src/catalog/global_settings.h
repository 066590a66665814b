#pragma once

#include <limits>

#include "common/oid.h"

namespace aerolith {

/// The RoleSettings::database of the entry that holds the settings of ALTER ROLE ALL, which apply to every role in every
/// database. Only the bootstrap role, which cannot be dropped, has such an entry.
inline constexpr Oid kGlobalSettings = std::numeric_limits<Oid>::max();

}  // namespace aerolith

#pragma once

#include "common/oid.h"

namespace aerolith {

inline constexpr Oid kPlpgsqlExtension = 13559, kPlpgsqlLanguage = 13563;

}  // namespace aerolith

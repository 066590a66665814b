#pragma once

#include "common/oid.h"

namespace aerolith {

inline constexpr Oid kPlpgsqlExtension = 13559, kPlpgsqlLanguage = 13563;
inline constexpr Oid kPlpgsqlCallHandler = 13560, kPlpgsqlInlineHandler = 13561,
                     kPlpgsqlValidator = 13562;

}  // namespace aerolith

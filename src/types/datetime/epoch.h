#pragma once

#include <cstdint>

namespace aerolith {

/// Values of timestamptz count from 2000-01-01 UTC, clocks from 1970: microseconds between the two.
inline constexpr std::int64_t kUnixMicrosAt2000 = 946'684'800'000'000;

}  // namespace aerolith

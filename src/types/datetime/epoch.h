#pragma once

#include <cstdint>

namespace aerolith {

/// The number of microseconds from the Unix epoch, which system clocks use, to 2000-01-01 UTC, the epoch of
/// timestamptz.
inline constexpr std::int64_t kUnixMicrosAt2000 = 946'684'800'000'000;

}  // namespace aerolith

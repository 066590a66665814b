#pragma once

#include <cstdint>

namespace aerolith {

/// Marks an omitted bound in an assignment to an array slice. The value is outside the range of SQL's integer type.
inline constexpr std::int64_t kOmittedBound = INT64_MAX;

}  // namespace aerolith

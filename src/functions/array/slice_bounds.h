#pragma once

#include <cstdint>

namespace aerolith {

/// Stands for a bound that an assignment to a slice leaves out: no array has such a subscript.
inline constexpr std::int32_t kOmittedBound = INT32_MAX;

}  // namespace aerolith

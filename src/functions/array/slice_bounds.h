#pragma once

#include <cstdint>

namespace aerolith {

/// Stands for a bound that an assignment to a slice leaves out: it is no integer.
inline constexpr std::int64_t kOmittedBound = INT64_MAX;

}  // namespace aerolith

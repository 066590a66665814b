#pragma once

#include "functions/function.h"

// The functions in a plan of fill_gaps(). SQL cannot name them.
namespace aerolith {

/// The position of a result row relative to the group from which it derives.
enum class GapPlace : std::uint8_t { kBefore, kGroup, kAfter };

/// Yields buckets and their GapPlace for one group. The arguments are the width and the time zone of the buckets; whether the
/// group and the previous one exist (NULL if not); the buckets of the group and of the next one; and for each bound of the
/// times, an OperatorSpec::Kind and a value.
const SetFunction& gap_rows_function();
/// Interpolates linearly. The arguments are two values, their times, and the time between them.
const ScalarFunction& interpolate_function();

}  // namespace aerolith

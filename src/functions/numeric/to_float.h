#pragma once

#include "common/result.h"
#include "types/numeric/numeric.h"

namespace aerolith {

/// Converts a numeric to the nearest floating-point value. Fails with 22003 if a finite value is out of the target
/// type's range. Thread-safe.
Result<double> numeric_to_float8(const Numeric& value);
Result<float> numeric_to_float4(const Numeric& value);

}  // namespace aerolith

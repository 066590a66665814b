#pragma once

#include <cstdint>

#include "common/result.h"

namespace aerolith {

/// Validates the arguments of width_bucket() for any numeric type. Fails with 2201G.
inline Status check_buckets(std::int32_t count, bool has_nan, bool are_finite, bool are_equal) {
    const char* fault = count <= 0    ? "count must be greater than zero"
                        : has_nan     ? "operand, lower bound, and upper bound cannot be NaN"
                        : !are_finite ? "lower and upper bounds must be finite"
                        : are_equal   ? "lower bound cannot equal upper bound"
                                      : nullptr;
    if (!fault) return {};
    return Error(SqlState::kInvalidArgumentForWidthBucketFunction, fault);
}

/// Returns count + 1, the bucket number for values beyond the last bucket. Fails with 22003 on overflow.
inline Result<std::int32_t> overflow_bucket(std::int32_t count) {
    if (count == INT32_MAX) return Error(SqlState::kNumericValueOutOfRange, "integer out of range");
    return count + 1;
}

}  // namespace aerolith

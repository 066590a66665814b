#pragma once

#include "types/datetime/interval.h"

// Infinite intervals, as in PostgreSQL 17: all three fields have their largest or smallest value, so these intervals
// sort last and first.
namespace aerolith {

/// Returns infinity if `sign` is positive, and -infinity otherwise.
constexpr Interval infinite_interval(int sign) {
    return sign > 0 ? Interval{INT64_MAX, INT32_MAX, INT32_MAX}
                    : Interval{INT64_MIN, INT32_MIN, INT32_MIN};
}

/// Returns 1 for infinity, -1 for -infinity and 0 for a finite interval.
constexpr int infinity_sign(const Interval& interval) {
    return interval == infinite_interval(1) ? 1 : interval == infinite_interval(-1) ? -1 : 0;
}

/// Returns the result of a computation on finite intervals. Fails with 22008 if it has the fields of an infinity.
inline Result<Interval> finite_result(const Interval& interval) {
    if (infinity_sign(interval)) return interval_out_of_range();
    return interval;
}

/// Returns the sum of two values with these infinity_sign() results, of which at least one is not 0. Fails with 22008
/// for opposite infinities.
inline Result<Interval> infinite_sum(int left, int right) {
    if (left + right == 0) return interval_out_of_range();
    return infinite_interval(left + right);
}

}  // namespace aerolith

#pragma once

#include <cmath>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Parses a float or double like PostgreSQL's float4in() and float8in(). Fails with 22P02 on invalid syntax and with
/// 22003 if the value is out of range.
template <class T>
Result<T> parse_float(std::string_view text);

/// Appends `value` as text. If extra_float_digits > 0, prints the shortest representation that round-trips. Otherwise
/// rounds to digits10 + extra_float_digits significant digits.
template <class T>
void print_float(T value, int extra_float_digits, std::string& out);

/// Compares floats in PostgreSQL's order: NaN equals NaN and is greater than every other value, and -0 equals 0.
template <class T>
int compare_floats(T left, T right) {
    if (left < right) return -1;
    if (left > right) return 1;
    if (left == right) return 0;
    return static_cast<int>(std::isnan(left)) - static_cast<int>(std::isnan(right));
}

}  // namespace aerolith

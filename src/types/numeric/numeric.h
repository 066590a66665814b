#pragma once

#include <boost/multiprecision/cpp_int.hpp>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/numeric/wide_numeric.h"

namespace aerolith {

using BigInteger = boost::multiprecision::cpp_int;
using UInt128 = unsigned __int128;

/// A decoded numeric value, equal to its magnitude / 10^scale with a sign. The magnitude is in `big` if `is_big`, and
/// otherwise in `small`.
struct Numeric {
    bool negative = false;
    bool nan = false;
    bool infinite = false;
    bool is_big = false;
    int scale = 0;
    UInt128 small = 0;
    BigInteger big;

    bool finite() const { return !nan && !infinite; }
    bool is_zero() const { return finite() && !is_big && small == 0; }
    /// Returns -1, 0 or 1. NaN yields 1.
    int sign() const { return is_zero() ? 0 : negative ? -1 : 1; }
    BigInteger magnitude() const;
    BigInteger signed_value() const;

    static Numeric of(std::int64_t value);
    static Numeric of(BigInteger value, int scale);
    static Numeric not_a_number();
    static Numeric infinity(bool negative);
};

Numeric decode_numeric(std::string_view bytes);
void encode_numeric(const Numeric& value, std::string& bytes);
/// Fails with 22003 if the value has more digits before the decimal point than PostgreSQL's format can hold.
Status check_numeric_range(const Numeric& value);

UInt128 power_of_ten(int exponent);  // REQUIRES: 0 <= exponent <= 38
/// Returns 10^exponent from a thread-local cache. Later calls may invalidate the reference, so copy the value to keep
/// it across other calculations.
const BigInteger& big_power_of_ten(int exponent);

/// Parses numeric input, including NaN and Infinity. Fails with 22P02 on invalid syntax and with 22003 on overflow.
Result<Numeric> parse_numeric(std::string_view text);
void print_numeric(const Numeric& value, std::string& out);
std::string numeric_text(const Numeric& value);
/// Returns <0, 0 or >0. NaN equals NaN and is greater than every other value.
int compare_numerics(const Numeric& left, const Numeric& right);
/// Compares two numerics in storage format, with fast paths for small values. Returns <0, 0 or >0.
inline int compare_numeric_bytes(std::string_view left, std::string_view right) {
    std::optional<SmallNumeric> l = SmallNumeric::decode(left), r = SmallNumeric::decode(right);
    if (l && r && align_scales(*l, *r)) return (l->value > r->value) - (l->value < r->value);
    if (const auto a = WideNumeric::decode(left), b = WideNumeric::decode(right);
        a && b && a->scale == b->scale)
        return (a->value > b->value) - (a->value < b->value);
    return compare_numerics(decode_numeric(left), decode_numeric(right));
}

/// Rounds half away from zero to `scale` fractional digits. A negative `scale` rounds to the left of the decimal point.
/// The result's display scale is max(scale, 0).
Numeric round_numeric(const Numeric& value, int scale);
Numeric truncate_numeric(const Numeric& value, int scale);
/// Removes trailing zeros after the decimal point, reducing the scale.
Numeric trim_numeric(Numeric value);

/// The weight and value of a number's first digit in PostgreSQL's base-10000 representation; both are 0 for zero.
/// PostgreSQL's rules for the scale of results are defined in these terms.
struct NumericWeight {
    int weight;
    int first_digit;
};
NumericWeight numeric_weight(const Numeric& value);
/// Returns the number of decimal digits in the unscaled magnitude.
int digit_count(const Numeric& value);

/// The decoded typmod of numeric(precision, scale). The scale may be negative.
struct NumericModifier {
    /// REQUIRES: typmod >= 4. Smaller values mean that there is no modifier.
    explicit NumericModifier(std::int32_t typmod)
        : precision((typmod - 4) >> 16 & 0xFFFF), scale((((typmod - 4) & 0x7FF) ^ 1024) - 1024) {}

    int precision, scale;
};

/// Rounds `value` to the scale in `typmod`. Fails with 22003 if the result exceeds the precision.
Result<Numeric> fit_numeric(const Numeric& value, std::int32_t typmod);
double numeric_to_double(const Numeric& value);
Numeric double_to_numeric(double value, int significant_digits);
/// Rounds to the nearest integer. Returns nullopt if the value is not finite or does not fit in 64 bits.
std::optional<std::int64_t> numeric_to_int64(const Numeric& value);

}  // namespace aerolith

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

/// A decoded numeric. `small` holds the magnitude unless `is_big`.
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
    /// -1, 0, 1; NaN counts as 1.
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
/// 22003 when the value has more digits than PostgreSQL's format can hold.
Status check_numeric_range(const Numeric& value);

UInt128 power_of_ten(int exponent);  // REQUIRES: 0 <= exponent <= 38
/// Valid until the thread has asked for some more: copy what is kept over other calculations.
const BigInteger& big_power_of_ten(int exponent);

Result<Numeric> parse_numeric(std::string_view text);
void print_numeric(const Numeric& value, std::string& out);
std::string numeric_text(const Numeric& value);
int compare_numerics(const Numeric& left, const Numeric& right);
/// Below, at or above zero; of any numerics.
inline int compare_numeric_bytes(std::string_view left, std::string_view right) {
    std::optional<SmallNumeric> l = SmallNumeric::decode(left), r = SmallNumeric::decode(right);
    if (l && r && align_scales(*l, *r)) return (l->value > r->value) - (l->value < r->value);
    if (const auto a = WideNumeric::decode(left), b = WideNumeric::decode(right);
        a && b && a->scale == b->scale)
        return (a->value > b->value) - (a->value < b->value);
    return compare_numerics(decode_numeric(left), decode_numeric(right));
}

/// Rounds half away from zero to `scale` digits behind the point (or before it, when negative); the
/// display scale becomes max(scale, 0).
Numeric round_numeric(const Numeric& value, int scale);
Numeric truncate_numeric(const Numeric& value, int scale);
/// Without digits it does not need: trailing zeros behind the point.
Numeric trim_numeric(Numeric value);

/// Position of the first base-10000 digit, as PostgreSQL's weight, and that digit; 0, 0 for zero.
/// Its rules of result scales are written in them.
struct NumericWeight {
    int weight;
    int first_digit;
};
NumericWeight numeric_weight(const Numeric& value);
/// Number of decimal digits of the unscaled magnitude.
int digit_count(const Numeric& value);

/// What numeric(precision, scale) says. The scale may be negative.
struct NumericModifier {
    /// REQUIRES: typmod >= 4; below that there is none.
    explicit NumericModifier(std::int32_t typmod)
        : precision((typmod - 4) >> 16 & 0xFFFF), scale((((typmod - 4) & 0x7FF) ^ 1024) - 1024) {}

    int precision, scale;
};

Result<Numeric> fit_numeric(const Numeric& value, std::int32_t typmod);
double numeric_to_double(const Numeric& value);
Numeric double_to_numeric(double value, int significant_digits);
/// Rounds to the nearest integer; empty when it does not fit or is not finite.
std::optional<std::int64_t> numeric_to_int64(const Numeric& value);

}  // namespace aerolith

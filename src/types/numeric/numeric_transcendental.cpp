#include <cmath>

#include "types/numeric/numeric.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {
namespace {

constexpr int kSignificantDigits = 16, kDisplayScaleLimit = 1000;
constexpr double kLn10 = 2.302585092994045684;
/// For arguments of this magnitude or more, PostgreSQL reports an overflow for e^x and returns zero for e^-x.
constexpr double kExponentLimit = 6000;

/// A fixed-point number equal to `value` / 10^digits. The caller chooses `digits` to include guard digits.
struct Fixed {
    BigInteger value;
    int digits;
};

Fixed to_fixed(const Numeric& number, int digits) {
    Numeric scaled = round_numeric(number, digits);
    return {scaled.signed_value(), digits};
}

Numeric from_fixed(const Fixed& fixed, int scale) {
    return round_numeric(Numeric::of(fixed.value, fixed.digits), scale);
}

/// Returns e^x with more fractional digits than `x` has.
/// Halves the argument until the Taylor series converges quickly, then squares the result repeatedly. Works in binary
/// fixed point, where truncation is a shift.
Fixed exp_fixed(const Fixed& x) {
    int halvings = 8 + static_cast<int>(std::sqrt(x.digits));
    BigInteger magnitude = abs(x.value);
    BigInteger whole = magnitude / big_power_of_ten(x.digits);
    int extra_bits = whole.is_zero() ? 0 : static_cast<int>(msb(whole)) + 1;
    halvings += extra_bits;
    // Each squaring doubles the relative error. Results above one also need guard digits for their integer part.
    int guard = halvings / 3 + 10 +
                (x.value > 0 ? static_cast<int>(static_cast<double>(whole) / kLn10) + 1 : 0);
    int digits = x.digits + guard;
    constexpr double kBitsPerDigit = 3.3219280948873624;
    auto bits = static_cast<unsigned>(digits * kBitsPerDigit) + 8;
    BigInteger reduced = (magnitude << bits) / big_power_of_ten(x.digits);
    reduced >>= static_cast<unsigned>(halvings);
    BigInteger term = BigInteger(1) << bits, sum = term;
    for (int n = 1; !term.is_zero(); ++n) {
        term *= reduced;
        term >>= bits;
        term /= n;
        if (x.value < 0 && n % 2)
            sum -= term;
        else
            sum += term;
    }
    for (int i = 0; i < halvings; ++i) {
        sum *= sum;
        sum >>= bits;
    }
    sum *= big_power_of_ten(digits);
    sum >>= bits;
    return {sum, digits};
}

/// Computes ln(x) for positive x by Newton-type iteration on exp(), starting from a double-precision estimate.
Fixed ln_fixed(const Fixed& x) {
    int length = digit_count(Numeric::of(x.value, 0));
    double mantissa = numeric_to_double(Numeric::of(x.value, length));  // in [0.1, 1)
    double estimate = std::log(mantissa) + (length - x.digits) * kLn10;
    int magnitude_digits = static_cast<int>(std::abs(estimate) / kLn10) + 2;
    int digits = x.digits + magnitude_digits + 10;
    const BigInteger one = big_power_of_ten(digits);
    BigInteger target = x.value * big_power_of_ten(digits - x.digits);
    Fixed y = to_fixed(double_to_numeric(estimate, 17), digits);
    // The estimate has 13 correct fractional digits, because ln_with_digits() keeps the logarithm below 100.
    for (int correct = 13; correct < digits; correct *= 3) {
        // y += 2 (x - e^y) / (x + e^y): cubic convergence
        Fixed power = exp_fixed(y);
        BigInteger e = power.value / big_power_of_ten(power.digits - digits);
        y.value += 2 * (target - e) * one / (target + e);
    }
    return y;
}

/// Returns ln(10), cached per thread at the highest precision requested so far.
[[gnu::noinline]] const Fixed& ln_of_ten(int digits) {
    thread_local Fixed known{0, 0};
    if (known.digits < digits) known = ln_fixed(to_fixed(Numeric::of(10), digits));
    return known;
}

/// Returns the natural logarithm of `value`, accurate to `digits` fractional digits. REQUIRES: value > 0.
Fixed ln_with_digits(const Numeric& value, int digits) {
    constexpr int kNearPoint = 30;
    digits += 5;
    int exponent = digit_count(value) - value.scale;  // value is below 10^exponent
    if (std::abs(exponent) <= kNearPoint)
        return ln_fixed(to_fixed(value, digits + std::max(0, -exponent)));
    // For very large or small values only the leading digits matter: use ln(mantissa) + exponent * ln(10).
    digits += 10;
    Numeric mantissa = value;
    mantissa.scale = digit_count(value);
    Fixed ln = ln_fixed(to_fixed(mantissa, digits));
    const Fixed& ten = ln_of_ten(ln.digits);
    ln.value += ten.value * exponent / big_power_of_ten(ten.digits - ln.digits);
    return ln;
}

int bounded_scale(int scale, int operand_scale) {
    return std::min(std::max({scale, operand_scale, 0}), kDisplayScaleLimit);
}

double estimate_ln(const Numeric& value) {
    int length = digit_count(value);
    Numeric mantissa = value;
    mantissa.scale = length;
    return std::log(numeric_to_double(mantissa)) + (length - value.scale) * kLn10;
}

/// Estimates log10 of the magnitude, even if the value exceeds the range of a double. REQUIRES: `value` is not zero.
double estimate_log10(const Numeric& value) {
    const int length = digit_count(value);
    Numeric mantissa = value;
    mantissa.negative = false;
    mantissa.scale = length;
    return std::log10(numeric_to_double(mantissa)) + (length - value.scale);
}

/// Estimates ln(base) * exponent. Returns infinity only if the product exceeds the range of a double; the factors may
/// exceed it.
/// REQUIRES: `base` is positive and `exponent` is not zero.
double estimate_ln_of_power(const Numeric& base, const Numeric& exponent) {
    constexpr double kNear = -8;  // for |x| < 10^kNear, approximate ln(1 + x) by x
    const Numeric away = add_numerics(base, Numeric::of(-1)).value();
    if (away.is_zero()) return 0;
    double log10_of_ln = estimate_log10(away);
    bool negative = away.negative;
    if (log10_of_ln > kNear) {
        const double ln = estimate_ln(base);
        log10_of_ln = std::log10(std::abs(ln));
        negative = ln < 0;
    }
    const double magnitude = std::pow(10.0, log10_of_ln + estimate_log10(exponent));
    return negative == exponent.negative ? magnitude : -magnitude;
}

/// Returns PostgreSQL's estimate of the decimal position of the first digit of ln(value).
int ln_weight(const Numeric& value) {
    static const Numeric kLow = parse_numeric("0.9").value(), kHigh = parse_numeric("1.1").value();
    if (compare_numerics(value, kLow) >= 0 && compare_numerics(value, kHigh) <= 0) {
        Numeric away = add_numerics(value, Numeric::of(-1)).value();
        if (away.is_zero()) return 0;
        NumericWeight weight = numeric_weight(away);
        return weight.weight * 4 + static_cast<int>(std::log10(weight.first_digit));
    }
    return static_cast<int>(std::log10(std::abs(estimate_ln(value))));
}

/// PostgreSQL truncates its estimate of log10(result) to an integer. When the estimate is close to an integer, its
/// rounding error affects the result scale, so recompute it with PostgreSQL's precision.
double estimate_log10_of_power(const Numeric& base, const Numeric& exponent, double ln_result) {
    constexpr double kLog10OfE = 0.434294481903252, kNear = 1e-6;
    const double log10_result = ln_result / kLn10;
    if (std::abs(log10_result - std::round(log10_result)) > kNear) return log10_result;
    const int digits = std::max(8 - ln_weight(base), 0);
    const Numeric ln = from_fixed(ln_with_digits(base, digits + 5), digits);
    const Result<Numeric> product = multiply_numerics(ln, exponent);
    if (!product.ok()) return log10_result;
    return numeric_to_double(round_numeric(*product, digits)) * kLog10OfE;
}

Error not_positive(bool zero) {
    return Error(
        SqlState::kInvalidArgumentForLogarithm,
        zero ? "cannot take logarithm of zero" : "cannot take logarithm of a negative number");
}

Error power_overflow() {
    return Error(SqlState::kNumericValueOutOfRange, "value overflows numeric format");
}

int power_scale(double log10_result, const Numeric& base, const Numeric& exponent) {
    int scale = kSignificantDigits - static_cast<int>(log10_result);
    return bounded_scale(scale, std::max(base.scale, exponent.scale));
}

/// A positive number mantissa * 10^exponent. cut() truncates the mantissa to about `digits` digits.
struct Floating {
    BigInteger mantissa;
    std::int64_t exponent = 0;

    void cut(int digits) {
        constexpr double kLog10Of2 = 0.30102999566398120;
        auto length = static_cast<std::int64_t>(static_cast<double>(msb(mantissa)) * kLog10Of2);
        std::int64_t drop = length - digits;
        if (drop <= 0) return;
        mantissa /= pow(BigInteger(10), static_cast<unsigned>(drop));
        exponent += drop;
    }
};

/// Returns |base|^count, accurate to about `digits` significant digits. REQUIRES: `base` is not zero.
Numeric power_by_squaring(const Numeric& base, std::uint64_t count, int digits) {
    Floating square{base.magnitude(), -std::int64_t{base.scale}}, result{1, 0};
    while (square.mantissa % 10 == 0) {
        square.mantissa /= 10;
        ++square.exponent;
    }
    for (; count > 0; count >>= 1) {
        if (count & 1) {
            result.mantissa *= square.mantissa;
            result.exponent += square.exponent;
            result.cut(digits);
        }
        if (count == 1) break;
        square.mantissa *= square.mantissa;
        square.exponent *= 2;
        square.cut(digits);
    }
    if (result.exponent >= 0)
        return Numeric::of(
            result.mantissa * pow(BigInteger(10), static_cast<unsigned>(result.exponent)), 0);
    return Numeric::of(result.mantissa, static_cast<int>(-result.exponent));
}

/// `exponent` is the value of `written`, whose scale is the least that the result has.
Result<Numeric> integer_power(const Numeric& base, std::int64_t exponent, const Numeric& written) {
    const double log10_result =
        base.is_zero() ? 0 : static_cast<double>(exponent) * estimate_log10(base);
    if (log10_result > kNumericMaxWeightDigits) return power_overflow();
    if (log10_result + 1 < -kDisplayScaleLimit) return Numeric::of(0, kDisplayScaleLimit);
    const int scale = power_scale(log10_result, base, written);
    if (base.is_zero()) return round_numeric(Numeric::of(exponent == 0 ? 1 : 0), scale);
    std::uint64_t count = exponent < 0 ? 0 - static_cast<std::uint64_t>(exponent)
                                       : static_cast<std::uint64_t>(exponent);
    bool negative = base.negative && count % 2;
    if (count * static_cast<std::uint64_t>(digit_count(base) + 1) < 10000) {
        Numeric exact = Numeric::of(pow(base.magnitude(), static_cast<unsigned>(count)), 0);
        exact.scale = base.scale * static_cast<int>(count);
        exact.negative = negative;
        if (exponent < 0) return divide_to_scale(Numeric::of(1), exact, scale);
        return round_numeric(exact, scale);
    }
    int digits = scale + static_cast<int>(std::max(log10_result, 0.0)) + 40;
    Numeric result = power_by_squaring(base, count, digits);
    if (exponent < 0) result = divide_to_scale(Numeric::of(1), result, scale);
    result = round_numeric(result, scale);
    result.negative = negative;
    return result;
}

Result<Numeric> power_of_infinities(const Numeric& base, const Numeric& exponent) {
    Numeric one = Numeric::of(1);
    if (base.finite() && compare_numerics(base, one) == 0) return one;
    if (exponent.is_zero()) return one;
    if (base.nan || exponent.nan) return Numeric::not_a_number();
    if (exponent.infinite) {
        Numeric magnitude = base;
        magnitude.negative = false;
        int order = compare_numerics(magnitude, one);
        if (order == 0) return one;
        return (order > 0) == exponent.negative ? Numeric::of(0) : Numeric::infinity(false);
    }
    if (exponent.negative) return Numeric::of(0);
    bool odd = truncate_numeric(exponent, 0).signed_value() % 2 != 0;
    return Numeric::infinity(base.negative && odd);
}

}  // namespace

Result<Numeric> sqrt_numeric(const Numeric& value) {
    if (value.nan) return value;
    if (value.negative) {
        return error(SqlState::kInvalidArgumentForPowerFunction,
                     "cannot take square root of a negative number");
    }
    if (value.infinite) return value;
    int weight = numeric_weight(value).weight;
    int sweight = weight >= 0 ? weight * 4 / 2 + 1 : 1 - (-weight * 4) / 2;
    return sqrt_to_scale(value, bounded_scale(kSignificantDigits - sweight, value.scale));
}

Numeric sqrt_to_scale(const Numeric& value, int scale) {
    int digits = std::max(scale, value.scale) + 1;
    BigInteger scaled = value.magnitude() * big_power_of_ten(2 * digits - value.scale);
    BigInteger root = sqrt(scaled);
    return round_numeric(Numeric::of(root, digits), scale);
}

Result<Numeric> exp_numeric(const Numeric& value) {
    if (value.nan) return value;
    if (value.infinite) return value.negative ? Numeric::of(0) : value;
    double exponent = numeric_to_double(value);
    if (exponent >= kExponentLimit) return power_overflow();
    double log10_result = std::max(exponent, -kExponentLimit) / kLn10;
    int scale = bounded_scale(kSignificantDigits - static_cast<int>(log10_result), value.scale);
    if (log10_result < -kDisplayScaleLimit - 2) return Numeric::of(0, scale);
    return from_fixed(exp_fixed(to_fixed(value, std::max(scale, value.scale) + 10)), scale);
}

Result<Numeric> ln_numeric(const Numeric& value) {
    if (value.nan) return value;
    if (value.is_zero() || value.negative) return not_positive(value.is_zero());
    if (value.infinite) return value;
    int scale = bounded_scale(kSignificantDigits - ln_weight(value), value.scale);
    return from_fixed(ln_with_digits(value, scale), scale);
}

Result<Numeric> log_numeric(const Numeric& base, const Numeric& value) {
    if (base.nan || value.nan) return Numeric::not_a_number();
    if (base.is_zero() || base.negative) return not_positive(base.is_zero());
    if (value.is_zero() || value.negative) return not_positive(value.is_zero());
    if (base.infinite) return value.infinite ? Numeric::not_a_number() : Numeric::of(0);
    if (value.infinite) return value;
    if (compare_numerics(base, Numeric::of(1)) == 0)
        return Error(SqlState::kDivisionByZero, "division by zero");
    int base_weight = ln_weight(base), value_weight = ln_weight(value);
    int scale = bounded_scale(kSignificantDigits - (value_weight - base_weight),
                              std::max(base.scale, value.scale));
    int digits = scale + std::abs(base_weight) + std::abs(value_weight) + 10;
    Fixed ln_base = ln_with_digits(base, digits), ln_value = ln_with_digits(value, digits);
    return divide_to_scale(Numeric::of(ln_value.value, ln_value.digits),
                           Numeric::of(ln_base.value, ln_base.digits), scale);
}

Result<Numeric> power_numeric(const Numeric& base, const Numeric& exponent) {
    if (base.is_zero() && exponent.sign() < 0) {
        return error(SqlState::kInvalidArgumentForPowerFunction,
                     "zero raised to a negative power is undefined");
    }
    Numeric whole = exponent.finite() ? truncate_numeric(exponent, 0) : exponent;
    bool integral = !exponent.finite() || compare_numerics(whole, exponent) == 0;
    if (base.negative && !integral) {
        return error(SqlState::kInvalidArgumentForPowerFunction,
                     "a negative number raised to a non-integer power yields a complex result");
    }
    if (!base.finite() || !exponent.finite()) return power_of_infinities(base, exponent);
    if (integral) {
        if (auto count = numeric_to_int64(whole); count && std::abs(*count) <= 0x80000000LL)
            return integer_power(base, *count, exponent);
    }
    if (base.is_zero()) return Numeric::of(0, kSignificantDigits);
    Numeric positive = base;
    positive.negative = false;
    const double ln_result = estimate_ln_of_power(positive, exponent);
    if (ln_result >= kExponentLimit) return power_overflow();
    const double log10_result = ln_result > -kExponentLimit
                                    ? estimate_log10_of_power(positive, exponent, ln_result)
                                    : -kExponentLimit;
    if (log10_result < -kDisplayScaleLimit - 2) return Numeric::of(0, kDisplayScaleLimit);
    const int scale = power_scale(log10_result, base, exponent);
    // The exponent magnifies the error of the logarithm, so add digits for it.
    const int digits =
        scale + 20 +
        static_cast<int>(std::max(log10_result, 0.0) + std::max(estimate_log10(exponent), 0.0));
    Fixed ln = ln_with_digits(positive, digits);
    BigInteger product = ln.value * exponent.signed_value() / big_power_of_ten(exponent.scale);
    Numeric result = from_fixed(exp_fixed({product, ln.digits}), scale);
    result.negative = base.negative && whole.signed_value() % 2 != 0;
    return result;
}

}  // namespace aerolith

#include <cmath>
#include <numbers>

#include "functions/arithmetic/float_arithmetic.h"
#include "functions/families.h"
#include "functions/math/buckets.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

Result<double> checked(double result, std::initializer_list<double> operands) {
    if (std::isinf(result)) {
        for (double operand : operands)
            if (std::isinf(operand)) return result;
        return float_overflow();
    }
    return result;
}

Error out_of_input_range() {
    return Error(SqlState::kNumericValueOutOfRange, "input is out of range");
}

/// Trigonometric functions reject infinite angles.
template <double (*fn)(double)>
Result<double> of_angle(double value) {
    if (std::isinf(value)) return out_of_input_range();
    return checked(fn(value), {value});
}
template <double (*fn)(double)>
Result<double> of_ratio(double value) {
    if (value < -1 || value > 1) return out_of_input_range();
    return fn(value);
}

template <double (*fn)(double)>
double of_any_number(double value) {
    return fn(value);
}

Result<double> cotangent(double x) {
    if (std::isinf(x)) return out_of_input_range();
    return 1 / std::tan(x);
}
double arctangent2(double y, double x) {
    return std::atan2(y, x);
}
double sign(double x) {
    return x > 0 ? 1 : x < 0 ? -1 : 0;
}
double pi() {
    return std::numbers::pi;
}
constexpr double kRadiansPerDegree = std::numbers::pi / 180.0;
Result<double> to_degrees(double x) {
    const double degrees = x / kRadiansPerDegree;
    if (std::isinf(degrees) && !std::isinf(x)) return float_overflow();
    return degrees;
}
Result<double> to_radians(double x) {
    const double radians = x * kRadiansPerDegree;
    if (radians == 0 && x != 0) return float_underflow();
    return radians;
}

Result<double> square_root(double x) {
    if (x < 0)
        return Error(SqlState::kInvalidArgumentForPowerFunction,
                     "cannot take square root of a negative number");
    return std::sqrt(x);
}
Result<double> exponential(double x) {
    double result = std::exp(x);
    if (result == 0 && !std::isinf(x)) return float_underflow();
    return checked(result, {x});
}
Result<double> checked_logarithm(double x, double result) {
    if (x == 0)
        return Error(SqlState::kInvalidArgumentForLogarithm, "cannot take logarithm of zero");
    if (x < 0)
        return Error(SqlState::kInvalidArgumentForLogarithm,
                     "cannot take logarithm of a negative number");
    return result;
}
Result<double> natural_logarithm(double x) {
    return checked_logarithm(x, std::log(x));
}
Result<double> decimal_logarithm(double x) {
    return checked_logarithm(x, std::log10(x));
}
Result<double> power(double base, double exponent) {
    if (base == 0 && exponent < 0) {
        return Error(SqlState::kInvalidArgumentForPowerFunction,
                     "zero raised to a negative power is undefined");
    }
    if (base < 0 && std::isfinite(exponent) && std::floor(exponent) != exponent) {
        return Error(SqlState::kInvalidArgumentForPowerFunction,
                     "a negative number raised to a non-integer power yields a complex result");
    }
    double result = std::pow(base, exponent);
    if (result == 0 && base != 0 && !std::isinf(base) && !std::isinf(exponent))
        return float_underflow();
    return checked(result, {base, exponent});
}

Result<std::int32_t> width_bucket(double operand, double low, double high, std::int32_t count) {
    TRY(check_buckets(count, std::isnan(operand) || std::isnan(low) || std::isnan(high),
                      std::isfinite(low) && std::isfinite(high), low == high));
    const bool descending = low > high;
    const double unit = std::isinf(high - low) ? 2 : 1;  // halves cannot overflow
    const double place = (operand / unit - low / unit) / (high / unit - low / unit);
    if (descending ? operand > low : operand < low) return 0;
    if (descending ? operand <= high : operand >= high) return overflow_bucket(count);
    return std::min(static_cast<std::int32_t>(place * count) + 1, count);
}

constexpr ScalarKernel kSquareRoot = vectorise<square_root>, kPower = vectorise<power>,
                       kCeiling = vectorise<of_any_number<std::ceil>>;

constexpr FunctionSpec kMathFunctions[] = {
    internal(230, "dsqrt(double precision) -> double precision", kSquareRoot),
    internal(231, "dcbrt(double precision) -> double precision",
             vectorise<of_any_number<std::cbrt>>),
    internal(232, "dpow(double precision, double precision) -> double precision", kPower),
    function(1344, "sqrt(double precision) -> double precision", kSquareRoot, "Square root.",
             {"SELECT sqrt(2::double precision)", "1.4142135623730951"}),
    function(1345, "cbrt(double precision) -> double precision",
             vectorise<of_any_number<std::cbrt>>, "Cube root.",
             {"SELECT cbrt(8::double precision)", "2"}),
    function(1368, "power(double precision, double precision) -> double precision", kPower,
             "Raises the first argument to the power of the second.",
             {"SELECT power(9::double precision, 3)", "729"}),
    function(1346, "pow(double precision, double precision) -> double precision", kPower,
             "Raises the first argument to the power of the second."),
    function(1347, "exp(double precision) -> double precision", vectorise<exponential>,
             "Exponential function: e raised to the given power.",
             {"SELECT exp(1::double precision)", "2.718281828459045"}),
    function(1341, "ln(double precision) -> double precision", vectorise<natural_logarithm>,
             "Natural logarithm.", {"SELECT ln(2::double precision)", "0.6931471805599453"}),
    function(1340, "log(double precision) -> double precision", vectorise<decimal_logarithm>,
             "Logarithm to base 10.", {"SELECT log(100::double precision)", "2"}),
    function(1194, "log10(double precision) -> double precision", vectorise<decimal_logarithm>,
             "Logarithm to base 10."),
    function(1342, "round(double precision) -> double precision",
             vectorise<of_any_number<std::rint>>,
             "Rounds to the nearest integer; ties round to the even one.",
             {"SELECT round(2.5::double precision)", "2"}),
    function(1343, "trunc(double precision) -> double precision",
             vectorise<of_any_number<std::trunc>>, "Truncates toward zero to an integer.",
             {"SELECT trunc(-42.8::double precision)", "-42"}),
    function(2308, "ceil(double precision) -> double precision", kCeiling,
             "Smallest integer greater than or equal to the argument.",
             {"SELECT ceil(42.2::double precision)", "43"}),
    function(2320, "ceiling(double precision) -> double precision", kCeiling,
             "Smallest integer greater than or equal to the argument."),
    function(2309, "floor(double precision) -> double precision",
             vectorise<of_any_number<std::floor>>,
             "Largest integer less than or equal to the argument.",
             {"SELECT floor(42.8::double precision)", "42"}),
    function(2310, "sign(double precision) -> double precision", vectorise<sign>,
             "Sign of the argument: -1, 0 or 1."),
    function(1610, "pi() -> double precision", vectorise<pi>, "Approximate value of pi.",
             {"SELECT pi()", "3.141592653589793"}),
    function(1608, "degrees(double precision) -> double precision", vectorise<to_degrees>,
             "Converts radians to degrees.", {"SELECT degrees(0.5)", "28.64788975654116"}),
    function(1609, "radians(double precision) -> double precision", vectorise<to_radians>,
             "Converts degrees to radians.", {"SELECT radians(45.0)", "0.7853981633974483"}),
    function(1604, "sin(double precision) -> double precision", vectorise<of_angle<std::sin>>,
             "Sine of an angle in radians.", {"SELECT sin(0)", "0"}),
    function(1605, "cos(double precision) -> double precision", vectorise<of_angle<std::cos>>,
             "Cosine of an angle in radians.", {"SELECT cos(0)", "1"}),
    function(1606, "tan(double precision) -> double precision", vectorise<of_angle<std::tan>>,
             "Tangent of an angle in radians.", {"SELECT tan(0)", "0"}),
    function(1607, "cot(double precision) -> double precision", vectorise<cotangent>,
             "Cotangent of an angle in radians."),
    function(1600, "asin(double precision) -> double precision", vectorise<of_ratio<std::asin>>,
             "Inverse sine in radians.", {"SELECT asin(0)", "0"}),
    function(1601, "acos(double precision) -> double precision", vectorise<of_ratio<std::acos>>,
             "Inverse cosine in radians.", {"SELECT acos(1)", "0"}),
    function(1602, "atan(double precision) -> double precision",
             vectorise<of_any_number<std::atan>>, "Inverse tangent in radians.",
             {"SELECT atan(0)", "0"}),
    function(1603, "atan2(double precision, double precision) -> double precision",
             vectorise<arctangent2>, "Inverse tangent of y/x, in radians.",
             {"SELECT atan2(0, 1)", "0"}),
    function(2462, "sinh(double precision) -> double precision",
             vectorise<of_any_number<std::sinh>>, "Hyperbolic sine.", {"SELECT sinh(0)", "0"}),
    function(2463, "cosh(double precision) -> double precision",
             vectorise<of_any_number<std::cosh>>, "Hyperbolic cosine.", {"SELECT cosh(0)", "1"}),
    function(2464, "tanh(double precision) -> double precision",
             vectorise<of_any_number<std::tanh>>, "Hyperbolic tangent.", {"SELECT tanh(0)", "0"}),
    function(
        320,
        "width_bucket(double precision, double precision, double precision, integer) -> integer",
        vectorise<width_bucket>,
        "Number of the equal-width histogram bucket that contains a value, given the bounds and "
        "the bucket count.",
        {"SELECT width_bucket(5.35::double precision, 0.024, 10.06, 5)", "3"}),
};

}  // namespace

std::span<const FunctionSpec> math_functions() {
    return kMathFunctions;
}

}  // namespace aerolith

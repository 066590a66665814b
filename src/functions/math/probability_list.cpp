// Random numbers, and the special functions of probability distributions.
#include <cmath>
#include <numbers>
#include <random>

#include "functions/arithmetic/float_arithmetic.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/numeric/numeric.h"

namespace aerolith {
namespace {

/// Adapts the session's generator, which setseed() controls, to the standard distributions.
struct SessionRandomBits {
    using result_type =
        std::uint32_t;  // NOLINT(readability-identifier-naming): required by <random>
    static constexpr result_type min() { return 0; }
    static constexpr result_type max() { return UINT32_MAX; }
    result_type operator()() { return static_cast<result_type>(context.random() * 0x1p32); }
    EvalContext& context;
};

Error reversed_random_bounds() {
    return Error(SqlState::kInvalidParameterValue,
                 "lower bound must be less than or equal to upper bound");
}

template <class T>
Result<T> random_integer_between(EvalContext& context, T low, T high) {
    if (low > high) return reversed_random_bounds();
    SessionRandomBits bits{context};
    return std::uniform_int_distribution<T>(low, high)(bits);
}

Status random_numeric_between(EvalContext& context, std::string_view from, std::string_view to,
                              std::string& out) {
    const Numeric low = decode_numeric(from), high = decode_numeric(to);
    for (const Numeric* bound : {&low, &high})
        if (!bound->finite())
            return error(SqlState::kInvalidParameterValue, "{} bound cannot be {}",
                         bound == &low ? "lower" : "upper", bound->nan ? "NaN" : "infinity");
    if (compare_numerics(low, high) > 0) return reversed_random_bounds();
    const int scale = std::max(low.scale, high.scale);
    const BigInteger first = round_numeric(low, scale).signed_value();
    const BigInteger choices = round_numeric(high, scale).signed_value() - first + 1;
    // With 64 surplus bits, the bias of the remainder is below 2^-64.
    SessionRandomBits bits{context};
    BigInteger drawn;
    for (std::size_t words = boost::multiprecision::msb(choices) / 32 + 3; words > 0; --words) {
        TRY(context.check_interrupts());
        drawn <<= 32;
        drawn += bits();
    }
    encode_numeric(Numeric::of(BigInteger(first + drawn % choices), scale), out);
    return {};
}

/// Uses the Box-Muller transform.
double random_normal(EvalContext& context, double mean, double deviation) {
    const double radius = std::sqrt(-2 * std::log(1 - context.random()));
    return mean + deviation * radius * std::sin(2 * std::numbers::pi * context.random());
}

double gauss_error(double x) {
    return std::erf(x);
}

double complementary_gauss_error(double x) {
    return std::erfc(x);
}

Result<double> gamma_function(double x) {
    if (std::isnan(x) || (std::isinf(x) && x > 0)) return x;
    const double result = std::tgamma(x);
    if (!std::isfinite(result)) return float_overflow();
    if (result == 0) return float_underflow();
    return result;
}

Result<double> log_gamma_function(double x) {
    int sign = 0;
    const double result = lgamma_r(x, &sign);  // std::lgamma writes a global variable
    if (std::isinf(result) && std::isfinite(x)) return float_overflow();
    return result;
}

constexpr std::string_view kRandomBetween = "Random number between two inclusive bounds.";

constexpr FunctionSpec kProbabilityFunctions[] = {
    volatile_(function(15817, "random(integer, integer) -> integer",
                       vectorise<random_integer_between<std::int32_t>>, kRandomBetween)),
    volatile_(function(15818, "random(bigint, bigint) -> bigint",
                       vectorise<random_integer_between<std::int64_t>>, kRandomBetween)),
    volatile_(function(15819, "random(numeric, numeric) -> numeric",
                       vectorise<random_numeric_between>, kRandomBetween)),
    volatile_(function(15820, "random_normal(float8 = 0, float8 = 1) -> float8",
                       vectorise<random_normal>,
                       "Normally distributed number with the given mean and standard deviation.")),
    function(15821, "erf(float8) -> float8", vectorise<gauss_error>, "Error function."),
    function(15822, "erfc(float8) -> float8", vectorise<complementary_gauss_error>,
             "Complementary error function, 1 - erf(x)."),
    function(15823, "gamma(float8) -> float8", vectorise<gamma_function>, "Gamma function.",
             {"SELECT gamma(5)", "24"}),
    function(15824, "lgamma(float8) -> float8", vectorise<log_gamma_function>,
             "Natural logarithm of the absolute value of the gamma function."),
};

}  // namespace

std::span<const FunctionSpec> probability_functions() {
    return kProbabilityFunctions;
}

}  // namespace aerolith

#include "functions/arithmetic/float_arithmetic.h"
#include "functions/arithmetic/integer_arithmetic.h"
#include "functions/families.h"
#include "functions/operator_group.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

template <class L, class R>
using WiderFloat = std::conditional_t<(sizeof(L) > sizeof(R)), L, R>;

enum class FloatOperation { kAdd, kSubtract, kMultiply, kDivide };

template <class L, class R, FloatOperation operation>
struct FloatOperator {
    using Left = L;
    using Right = R;
    using W = WiderFloat<L, R>;

    static W apply(L left, R right) {
        W l = left, r = right;
        if constexpr (operation == FloatOperation::kAdd)
            return l + r;
        else if constexpr (operation == FloatOperation::kSubtract)
            return l - r;
        else if constexpr (operation == FloatOperation::kMultiply)
            return l * r;
        else
            return l / r;
    }
    /// Like PostgreSQL, rejects an infinite result of finite operands and a product or quotient that underflows to
    /// zero.
    static Status check(L left, R right, W result) {
        if constexpr (operation == FloatOperation::kDivide) {
            if (right == 0 && !std::isnan(left)) return division_by_zero();
        }
        if (std::isinf(result) && !std::isinf(left) && !std::isinf(right)) return float_overflow();
        if constexpr (operation == FloatOperation::kMultiply) {
            if (result == 0 && left != 0 && right != 0) return float_underflow();
        }
        if constexpr (operation == FloatOperation::kDivide) {
            if (result == 0 && left != 0 && !std::isinf(right)) return float_underflow();
        }
        return {};
    }
    /// A cheap filter: returns true for every result that check() might reject, and for a few others.
    static bool suspicious(W result) {
        constexpr W kLimit = std::numeric_limits<W>::max();
        if constexpr (operation == FloatOperation::kMultiply ||
                      operation == FloatOperation::kDivide)
            return !(std::abs(result) <= kLimit) | (result == 0);
        else
            return !(std::abs(result) <= kLimit);
    }
};

template <class Operator>
Status float_kernel(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) {
    using L = typename Operator::Left;
    using R = typename Operator::Right;
    detail::propagate_nulls(arguments, count, out);
    auto* results = out.data<typename Operator::W>();
    detail::for_two<L, R>(arguments[0], arguments[1], count, results, Operator::apply);
    int suspicious = 0;
    for (std::size_t row = 0; row < count; ++row) suspicious |= Operator::suspicious(results[row]);
    if (!suspicious) return {};
    VectorView left = arguments[0].view(), right = arguments[1].view();
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        TRY(Operator::check(left.get<L>(row), right.get<R>(row), results[row]));
    }
    return {};
}

template <class L, class R>
constexpr std::array<ScalarKernel, 4> kFloatOperators = {
    float_kernel<FloatOperator<L, R, FloatOperation::kAdd>>,
    float_kernel<FloatOperator<L, R, FloatOperation::kSubtract>>,
    float_kernel<FloatOperator<L, R, FloatOperation::kMultiply>>,
    float_kernel<FloatOperator<L, R, FloatOperation::kDivide>>};

template <class T>
T float_negate(T value) {
    return -value;
}
template <class T>
T float_absolute(T value) {
    return std::abs(value);
}

constexpr OperatorGroup<4> kFloatGroups[] = {
    {"float4{}(real, real) -> real", {204, 205, 202, 203}, kFloatOperators<float, float>},
    {"float8{}(double precision, double precision) -> double precision",
     {218, 219, 216, 217},
     kFloatOperators<double, double>},
    {"float48{}(real, double precision) -> double precision",
     {281, 282, 279, 280},
     kFloatOperators<float, double>},
    {"float84{}(double precision, real) -> double precision",
     {285, 286, 283, 284},
     kFloatOperators<double, float>},
};

constexpr FunctionSpec kFloatArithmetic[] = {
    internal(206, "float4um(real) -> real", vectorise<float_negate<float>>),
    internal(1913, "float4up(real) -> real", vectorise<unchanged<float>>),
    internal(207, "float4abs(real) -> real", vectorise<float_absolute<float>>),
    function(1394, "abs(real) -> real", vectorise<float_absolute<float>>, "Absolute value.",
             {"SELECT abs((-7.5)::real)", "7.5"}),
    internal(220, "float8um(double precision) -> double precision",
             vectorise<float_negate<double>>),
    internal(1914, "float8up(double precision) -> double precision", vectorise<unchanged<double>>),
    internal(221, "float8abs(double precision) -> double precision",
             vectorise<float_absolute<double>>),
    function(1395, "abs(double precision) -> double precision", vectorise<float_absolute<double>>,
             "Absolute value.", {"SELECT abs((-7.5)::double precision)", "7.5"}),
};

}  // namespace

std::span<const FunctionSpec> float_arithmetic_functions() {
    static const auto* const all =
        new ExpandedGroups(kArithmeticNames, kFloatGroups, kFloatArithmetic);
    return all->specs();
}

}  // namespace aerolith

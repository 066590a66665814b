#include <cmath>

#include "functions/arithmetic/integer_arithmetic.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/numeric/numeric.h"

namespace aerolith {
namespace {

using Cents = std::int64_t;
constexpr Cents kCents = 100;

Error money_out_of_range() {
    return Error(SqlState::kNumericValueOutOfRange, "money out of range");
}

Result<Cents> add_money(Cents left, Cents right) {
    Cents sum = 0;
    if (__builtin_add_overflow(left, right, &sum)) return money_out_of_range();
    return sum;
}
Result<Cents> subtract_money(Cents left, Cents right) {
    Cents difference = 0;
    if (__builtin_sub_overflow(left, right, &difference)) return money_out_of_range();
    return difference;
}

Result<Cents> whole_cents(double cents) {
    const double whole = std::rint(cents);
    if (!(whole >= -0x1p63 && whole < 0x1p63)) return money_out_of_range();
    return static_cast<Cents>(whole);
}

template <class Number>
Result<Cents> multiply_money(Cents cents, Number factor) {
    if constexpr (std::is_integral_v<Number>) {
        Cents product = 0;
        if (__builtin_mul_overflow(cents, static_cast<Cents>(factor), &product))
            return money_out_of_range();
        return product;
    } else {
        return whole_cents(static_cast<double>(cents) * factor);
    }
}
template <class Number>
Result<Cents> divide_money(Cents cents, Number divisor) {
    if (divisor == 0) return division_by_zero();
    if constexpr (std::is_integral_v<Number>) {
        if (divisor == -1) return subtract_money(0, cents);
        return cents / static_cast<Cents>(divisor);
    } else {
        return whole_cents(static_cast<double>(cents) / divisor);
    }
}

Result<double> divide_by_money(Cents left, Cents right) {
    if (right == 0) return division_by_zero();
    return static_cast<double>(left) / static_cast<double>(right);
}

template <class Integer>
Result<Cents> integer_to_money(Integer units) {
    Cents cents = 0;
    if (__builtin_mul_overflow(static_cast<Cents>(units), kCents, &cents))
        return integer_out_of_range<std::int64_t>();
    return cents;
}

void money_to_numeric(Cents cents, std::string& out) {
    encode_numeric(Numeric::of(BigInteger(cents), 2), out);
}

Result<Cents> numeric_to_money(std::string_view value) {
    Numeric number = decode_numeric(value);
    if (!number.finite())
        return error(SqlState::kFeatureNotSupported, "cannot convert {} to bigint",
                     number.nan ? "NaN" : "infinity");
    BigInteger hundredfold = number.signed_value() * kCents;
    const std::optional<Cents> cents =
        numeric_to_int64(Numeric::of(std::move(hundredfold), number.scale));
    if (!cents) return integer_out_of_range<std::int64_t>();
    return *cents;
}

Cents greater_money(Cents left, Cents right) {
    return std::max(left, right);
}
Cents lesser_money(Cents left, Cents right) {
    return std::min(left, right);
}

constexpr FunctionSpec kMoneyFunctions[] = {
    internal(894, "cash_pl(money, money) -> money", vectorise<add_money>),
    internal(895, "cash_mi(money, money) -> money", vectorise<subtract_money>),
    internal(3822, "cash_div_cash(money, money) -> double precision", vectorise<divide_by_money>),
    internal(846, "cash_mul_flt4(money, real) -> money", vectorise<multiply_money<float>>),
    internal(847, "cash_div_flt4(money, real) -> money", vectorise<divide_money<float>>),
    internal(848, "flt4_mul_cash(real, money) -> money", vectorise<swapped<multiply_money<float>>>),
    internal(896, "cash_mul_flt8(money, double precision) -> money",
             vectorise<multiply_money<double>>),
    internal(897, "cash_div_flt8(money, double precision) -> money",
             vectorise<divide_money<double>>),
    internal(919, "flt8_mul_cash(double precision, money) -> money",
             vectorise<swapped<multiply_money<double>>>),
    internal(3344, "cash_mul_int8(money, bigint) -> money",
             vectorise<multiply_money<std::int64_t>>),
    internal(3345, "cash_div_int8(money, bigint) -> money", vectorise<divide_money<std::int64_t>>),
    internal(3399, "int8_mul_cash(bigint, money) -> money",
             vectorise<swapped<multiply_money<std::int64_t>>>),
    internal(864, "cash_mul_int4(money, integer) -> money",
             vectorise<multiply_money<std::int32_t>>),
    internal(865, "cash_div_int4(money, integer) -> money", vectorise<divide_money<std::int32_t>>),
    internal(862, "int4_mul_cash(integer, money) -> money",
             vectorise<swapped<multiply_money<std::int32_t>>>),
    internal(866, "cash_mul_int2(money, smallint) -> money",
             vectorise<multiply_money<std::int16_t>>),
    internal(867, "cash_div_int2(money, smallint) -> money", vectorise<divide_money<std::int16_t>>),
    internal(863, "int2_mul_cash(smallint, money) -> money",
             vectorise<swapped<multiply_money<std::int16_t>>>),
    stable(internal(3811, "money(integer) -> money", vectorise<integer_to_money<std::int32_t>>)),
    stable(internal(3812, "money(bigint) -> money", vectorise<integer_to_money<std::int64_t>>)),
    stable(internal(3823, "numeric(money) -> numeric", vectorise<money_to_numeric>)),
    stable(internal(3824, "money(numeric) -> money", vectorise<numeric_to_money>)),
    internal(898, "cashlarger(money, money) -> money", vectorise<greater_money>),
    internal(899, "cashsmaller(money, money) -> money", vectorise<lesser_money>),
};

}  // namespace

std::span<const FunctionSpec> money_functions() {
    return kMoneyFunctions;
}

}  // namespace aerolith

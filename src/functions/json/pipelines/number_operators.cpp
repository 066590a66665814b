// Arithmetic. As in MongoDB, integers stay integers until they overflow 64 bits, and all else is done in doubles.
#include <cmath>

#include "common/number_spelling.h"
#include "functions/json/pipelines/operators.h"
#include "types/numeric/numeric_math.h"

namespace aerolith::pipelines {
namespace {

Result<Number> plus(Number left, Number right) {
    std::int64_t exact = 0;
    if (left.integer && right.integer &&
        !__builtin_add_overflow(*left.integer, *right.integer, &exact))
        return Number::whole(exact);
    return Number{left.real + right.real};
}

Result<Number> minus(Number left, Number right) {
    std::int64_t exact = 0;
    if (left.integer && right.integer &&
        !__builtin_sub_overflow(*left.integer, *right.integer, &exact))
        return Number::whole(exact);
    return Number{left.real - right.real};
}

Result<Number> times(Number left, Number right) {
    std::int64_t exact = 0;
    if (left.integer && right.integer &&
        !__builtin_mul_overflow(*left.integer, *right.integer, &exact))
        return Number::whole(exact);
    return Number{left.real * right.real};
}

Result<Number> divided(Number left, Number right) {
    if (right.real == 0) return Error(SqlState::kDivisionByZero, "division by zero in $divide");
    return Number{left.real / right.real};
}

Result<Number> modulus(Number left, Number right) {
    if (right.real == 0) return Error(SqlState::kDivisionByZero, "division by zero in $mod");
    if (!left.integer || !right.integer) return Number{std::fmod(left.real, right.real)};
    // The smallest integer divided by -1 would overflow.
    return Number::whole(*right.integer == -1 ? 0 : *left.integer % *right.integer);
}

Result<Number> raised(Number base, Number exponent) {
    const Number inexact{std::pow(base.real, exponent.real)};
    if (!base.integer || !exponent.integer) return inexact;
    if (std::abs(base.real) == 1) return *exponent.integer % 2 == 0 ? Number::whole(1) : base;
    if (*exponent.integer < 0 || *exponent.integer >= 64) return inexact;
    Number power = Number::whole(1);
    for (std::int64_t step = 0; step < *exponent.integer; ++step) power = TRY(times(power, base));
    return power.integer ? power : inexact;
}

template <Result<Number> (*combine)(Number, Number), std::int64_t identity>
FieldResult fold_numbers(OperatorCall& call) {
    Number total = Number::whole(identity);
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField operand = TRY(call.nullable(at, JsonKind::kNumber));
        if (!operand) return null_value();
        total = TRY(combine(total, Number::of(*operand)));
    }
    return call.values().number(total);
}

template <Result<Number> (*combine)(Number, Number)>
FieldResult two_numbers(OperatorCall& call) {
    const DocumentField left = TRY(call.value(0)), right = TRY(call.value(1));
    if (is_nullish(left) || is_nullish(right)) return null_value();
    TRY(call.expect(left, JsonKind::kNumber));
    TRY(call.expect(right, JsonKind::kNumber));
    return call.values().number(TRY(combine(Number::of(*left), Number::of(*right))));
}

/// An operand outside the domain of `function` fails, because the result is not finite.
template <double (*function)(double), bool keeps_integers = false>
FieldResult one_number(OperatorCall& call) {
    const DocumentField operand = TRY(call.nullable(0, JsonKind::kNumber));
    if (!operand) return null_value();
    const Number number = Number::of(*operand);
    if (keeps_integers && number.integer) return operand;
    return call.values().number({function(number.real)});
}

FieldResult absolute_value(OperatorCall& call) {
    const DocumentField operand = TRY(call.nullable(0, JsonKind::kNumber));
    if (!operand) return null_value();
    const Number number = Number::of(*operand);
    return call.values().number(number.real < 0 ? TRY(minus(Number::whole(0), number)) : number);
}

Result<Numeric> round_half_to_even(const Numeric& value, int places) {
    Numeric down = truncate_numeric(value, places), away = round_numeric(value, places);
    if (compare_numerics(TRY(add_numerics(down, away)), TRY(add_numerics(value, value))) != 0)
        return away;
    const BigInteger units = down.magnitude() / big_power_of_ten(down.scale - places);
    return units % 2 == 0 ? down : away;
}

/// MongoDB rounds the binary value, not its shortest decimal form (findings/mongodb-trunc-loses-a-digit.sh).
template <bool truncates>
FieldResult to_places(OperatorCall& call) {
    constexpr int kDecimal128Digits = 34, kMinPlaces = -20, kMaxPlaces = 100;
    const DocumentField operand = TRY(call.nullable(0, JsonKind::kNumber));
    if (!operand) return null_value();
    int places = 0;
    if (call.has(1)) {
        const DocumentField wanted = TRY(call.value(1));
        if (is_nullish(wanted)) return null_value();
        places = static_cast<int>(TRY(call.integer(wanted)));
        if (places < kMinPlaces || places > kMaxPlaces)
            return call.needs(fmt::format("a place from {} to {}", kMinPlaces, kMaxPlaces));
    }
    const Number number = Number::of(*operand);
    if (!std::isfinite(number.real) || (number.integer && places >= 0))
        return call.values().number(number);
    const Numeric exact = number.integer ? Numeric::of(*number.integer)
                                         : double_to_numeric(number.real, kDecimal128Digits);
    if (places >= exact.scale) return call.values().number(number);
    const Numeric result =
        truncates ? truncate_numeric(exact, places) : TRY(round_half_to_even(exact, places));
    return call.values().number(
        {numeric_to_double(result), number.integer ? numeric_to_int64(result) : std::nullopt});
}

template <bool is_average>
FieldResult sum_of_operands(OperatorCall& call) {
    NumberSum sum;
    for (const JsonbView value : TRY(call.spread_operands())) sum.add(value);
    if (is_average && sum.count == 0) return null_value();
    return call.values().number(is_average ? sum.average() : sum.total());
}

/// Implements $toInt, $toLong and $toDouble.
template <class T>
FieldResult convert_to_number(OperatorCall& call) {
    const DocumentField value = TRY(call.value(0));
    if (is_nullish(value)) return null_value();
    std::optional<T> converted;
    if (value->kind() == JsonKind::kNumber) {
        const std::string_view text = value->text();
        converted = exact_number<T>(std::is_integral_v<T> ? text.substr(0, text.find('.')) : text);
    } else if (value->kind() == JsonKind::kString) {
        converted = exact_number<T>(value->text().substr(value->text().starts_with('+')));
    } else if (value->is_scalar()) {
        converted = value->kind() == JsonKind::kTrue;
    }
    if (!converted) return call.needs("a Boolean, or a number or numeric string within its range");
    if constexpr (std::is_integral_v<T>)
        return call.values().integer(*converted);
    else
        return call.values().number({*converted});
}

constexpr OperatorDefinition kNumberOperators[] = {
    {"$add", fold_numbers<plus, 0>, 0, OperatorDefinition::kMany},
    {"$multiply", fold_numbers<times, 1>, 0, OperatorDefinition::kMany},
    {"$subtract", two_numbers<minus>, 2, 2},
    {"$divide", two_numbers<divided>, 2, 2},
    {"$mod", two_numbers<modulus>, 2, 2},
    {"$pow", two_numbers<raised>, 2, 2},
    {"$abs", absolute_value},
    {"$ceil", one_number<::ceil, true>},
    {"$floor", one_number<::floor, true>},
    {"$sqrt", one_number<::sqrt>},
    {"$exp", one_number<::exp>},
    {"$ln", one_number<::log>},
    {"$log10", one_number<::log10>},
    {"$round", to_places<false>, 1, 2},
    {"$trunc", to_places<true>, 1, 2},
    {"$sum", sum_of_operands<false>, 0, OperatorDefinition::kMany},
    {"$avg", sum_of_operands<true>, 0, OperatorDefinition::kMany},
    {"$toInt", convert_to_number<std::int32_t>},
    {"$toLong", convert_to_number<std::int64_t>},
    {"$toDouble", convert_to_number<double>},
};

}  // namespace

std::span<const OperatorDefinition> number_operators() {
    return kNumberOperators;
}

}  // namespace aerolith::pipelines

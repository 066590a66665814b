// Arithmetic. As in MongoDB, integers stay integers until they overflow 64 bits, and all else is done in doubles.
#include <cmath>

#include "common/number_spelling.h"
#include "functions/json/pipelines/operators.h"

namespace aerolith::pipelines {
namespace {

Number plus(Number left, Number right) {
    std::int64_t exact = 0;
    if (left.integer && right.integer &&
        !__builtin_add_overflow(*left.integer, *right.integer, &exact))
        return Number::whole(exact);
    return Number{left.real + right.real};
}

Number minus(Number left, Number right) {
    std::int64_t exact = 0;
    if (left.integer && right.integer &&
        !__builtin_sub_overflow(*left.integer, *right.integer, &exact))
        return Number::whole(exact);
    return Number{left.real - right.real};
}

Number times(Number left, Number right) {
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

/// Returns a number, or the milliseconds of a date. Counts the dates.
Result<Number> number_or_date(const OperatorCall& call, JsonbView value, int& dates) {
    if (value.kind() != JsonKind::kString)
        return Number::of(TRY(call.expect(value, JsonKind::kNumber)));
    ++dates;
    return Number::whole(TRY(call.date(value)));
}

FieldResult add_operands(OperatorCall& call) {
    Number total = Number::whole(0);
    int dates = 0;
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField operand = TRY(call.value(at));
        if (is_nullish(operand)) return null_value();
        total = plus(total, TRY(number_or_date(call, *operand, dates)));
    }
    if (dates > 1 || std::isnan(total.real))
        return call.needs("finite numbers, and at most one date");
    return dates > 0 ? call.date_value(std::round(total.real)) : call.values().number(total);
}

FieldResult subtract_operands(OperatorCall& call) {
    const DocumentField left = TRY(call.value(0)), right = TRY(call.value(1));
    if (is_nullish(left) || is_nullish(right)) return null_value();
    int left_dates = 0, right_dates = 0;
    const Number from = TRY(number_or_date(call, *left, left_dates));
    const Number term = TRY(number_or_date(call, *right, right_dates));
    if (left_dates == right_dates) return call.values().number(minus(from, term));
    if (right_dates > 0) return call.needs("a date from which to subtract a date");
    return call.date_value(from.real - std::round(term.real));
}

FieldResult multiply_operands(OperatorCall& call) {
    Number total = Number::whole(1);
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField operand = TRY(call.nullable(at, JsonKind::kNumber));
        if (!operand) return null_value();
        total = times(total, Number::of(*operand));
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
    return call.values().number(number.real < 0 ? minus(Number::whole(0), number) : number);
}

/// MongoDB rounds the binary value, not its shortest decimal form (findings/mongodb-trunc-loses-a-digit.sh).
template <bool truncates>
FieldResult to_places(OperatorCall& call) {
    constexpr int kMinPlaces = -20, kMaxPlaces = 100;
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
    if (places >= 0) {
        // fmt rounds half to even. With all 1,074 places, it does not round.
        const std::string text = fmt::format("{:.{}f}", number.real, truncates ? 1074 : places);
        const std::size_t end = std::min(text.find('.'), text.size()) + 1 + places;
        return call.values().number({number_or_zero<double>(text.substr(0, end))});
    }
    // A long double holds every 64-bit integer.
    const long double unit = std::pow(10.0L, -places);
    const long double units = number.integer ? *number.integer / unit : number.real / unit;
    const long double result = (truncates ? std::trunc(units) : std::nearbyint(units)) * unit;
    if (number.integer && std::abs(result) <= INT64_MAX)
        return call.values().integer(static_cast<std::int64_t>(result));
    return call.values().number({static_cast<double>(result)});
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
        if (!converted && sizeof(T) == 8 && call.date(*value).ok())
            converted = static_cast<T>(call.date(*value).value());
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
    {"$add", add_operands, 0, OperatorDefinition::kMany},
    {"$multiply", multiply_operands, 0, OperatorDefinition::kMany},
    {"$subtract", subtract_operands, 2, 2},
    {"$divide", two_numbers<divided>, 2, 2},
    {"$mod", two_numbers<modulus>, 2, 2},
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

// in_range(value, base, offset, subtracts, less) returns whether `value` is at most (if `less`) or at least `base` plus
// or minus `offset` (PostgreSQL manual, "B-Tree Support Functions").
#include <cmath>

#include "functions/families.h"
#include "functions/registry.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/datetime/calendar.h"
#include "types/datetime/interval_infinity.h"
#include "types/numeric/numeric.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Error invalid_range_offset() {
    return Error(SqlState::kInvalidPrecedingOrFollowingSize,
                 "invalid preceding or following size in window function");
}

bool is_on_side(const auto& value, const auto& limit, bool less) {
    return less ? value <= limit : value >= limit;
}

template <class T, class Offset>
Result<bool> integer_within(T value, T base, Offset offset, bool subtracts, bool less) {
    if (offset < 0) return invalid_range_offset();
    return is_on_side(__int128{value} - base, subtracts ? -offset : offset, less);
}

/// NaN is greater than every number. An infinite offset from the opposite infinity reaches every number.
template <class T>
Result<bool> float_within(T value, T base, double offset, bool subtracts, bool less) {
    if (std::isnan(offset) || offset < 0) return invalid_range_offset();
    if (std::isnan(value) || std::isnan(base))
        return is_on_side(std::isnan(value), std::isnan(base), less);
    const double limit = subtracts ? base - offset : base + offset;
    return std::isnan(limit) || is_on_side(value, limit, less);
}

Result<bool> numeric_within(std::string_view value_bytes, std::string_view base_bytes,
                            std::string_view offset_bytes, bool subtracts, bool less) {
    const Numeric value = decode_numeric(value_bytes), base = decode_numeric(base_bytes),
                  offset = decode_numeric(offset_bytes);
    if (offset.sign() < 0) return invalid_range_offset();
    if (!value.finite() || !base.finite() || !offset.finite()) {
        // The finite operands do not affect the result.
        const auto special = [](const Numeric& each) {
            return each.finite() ? 0 : numeric_to_double(each);
        };
        return float_within(special(value), special(base), special(offset), subtracts, less);
    }
    const int scale = std::max({value.scale, base.scale, offset.scale});
    const auto scaled = [&](const Numeric& each) -> BigInteger {
        return each.signed_value() * big_power_of_ten(scale - each.scale);
    };
    const BigInteger excess = scaled(value) - scaled(base) + (subtracts ? 1 : -1) * scaled(offset);
    return is_on_side(excess, 0, less);
}

/// Ignores the offset's days and months, and does not wrap around at midnight.
Result<bool> time_within(std::int64_t value, std::int64_t base, Interval offset, bool subtracts,
                         bool less) {
    return integer_within(value, base, offset.microseconds, subtracts, less);
}

/// Times are ordered by their UTC time and then by their zone, which is less than half of this many seconds.
constexpr __int128 kPositionsPerMicrosecond = 1 << 18;

/// Maps a time to a number with the same order. A timetz holds its zone in `days`, as seconds west of UTC.
Result<__int128> timetz_position(Interval time) {
    return (time.microseconds + std::int64_t{time.days} * 1'000'000) * kPositionsPerMicrosecond +
           time.days;
}

Result<__int128> time_offset_positions(Interval offset) {
    if (offset.microseconds < 0) return invalid_range_offset();
    return offset.microseconds * kPositionsPerMicrosecond;
}

Result<bool> timetz_within(Interval value, Interval base, Interval offset, bool subtracts,
                           bool less) {
    const __int128 distance = TRY(time_offset_positions(offset));
    return integer_within(*timetz_position(value), *timetz_position(base), distance, subtracts,
                          less);
}

template <auto position_of>
Status numeric_position(Interval value, std::string& out) {
    encode_numeric(Numeric::of(BigInteger(TRY(position_of(value))), 0), out);
    return {};
}

/// Calls a built-in function that returns a T, never NULL.
template <class T>
Result<T> call_on_values(EvalContext& context, Oid oid, auto... values) {
    const ScalarFunction& called = *Registry::instance().scalar(oid);
    auto type = called.signature.arguments.begin();
    const Vector arguments[] = {Vector::constant(Value::of(Type{*type++}, values))...};
    Vector result(Type{called.signature.result}, 1);
    TRY(call_function(called, context, arguments, 1, result));
    return result.at(0).as<T>();
}

int infinity_sign_of(const Interval& value) {
    return infinity_sign(value);
}
int infinity_sign_of(std::int64_t timestamp) {
    return !is_infinite_timestamp(timestamp) ? 0 : timestamp > 0 ? 1 : -1;
}

/// Computes the limit with the operators + and - of `type`, which is interval or a timestamp type.
template <class T, Oid type>
Result<bool> datetime_within(EvalContext& context, T value, T base, Interval offset, bool subtracts,
                             bool less) {
    if (type_info(type_oid::kInterval).compare(Datum::of(offset), Datum::of(Interval{})) < 0)
        return invalid_range_offset();
    const OperatorSpec* shift =
        Registry::instance().find_operator(subtracts ? "-" : "+", type, type_oid::kInterval);
    // An infinity that is moved infinitely far towards the other one has no position, and every value is within it.
    if (infinity_sign(offset) && infinity_sign_of(base) == (subtracts ? 1 : -1)) return true;
    const T limit = TRY(call_on_values<T>(context, shift->function, base, offset));
    return is_on_side(type_info(type).compare(Datum::of(value), Datum::of(limit)), 0, less);
}

Result<bool> date_within(EvalContext& context, std::int32_t value, std::int32_t base,
                         Interval offset, bool subtracts, bool less) {
    const Oid cast =
        Registry::instance().find_cast(type_oid::kDate, type_oid::kTimestamp)->function;
    const auto value_start = TRY(call_on_values<std::int64_t>(context, cast, value));
    const auto base_start = TRY(call_on_values<std::int64_t>(context, cast, base));
    return datetime_within<std::int64_t, type_oid::kTimestamp>(context, value_start, base_start,
                                                               offset, subtracts, less);
}

#define IN_RANGE(oid, type, offset, ...)                                                   \
    internal(oid, "in_range(" type ", " type ", " offset ", boolean, boolean) -> boolean", \
             vectorise<__VA_ARGS__>)

constexpr FunctionSpec kInRangeFunctions[] = {
    IN_RANGE(4126, "bigint", "bigint", integer_within<std::int64_t, std::int64_t>),
    IN_RANGE(4127, "integer", "bigint", integer_within<std::int32_t, std::int64_t>),
    IN_RANGE(4128, "integer", "integer", integer_within<std::int32_t, std::int32_t>),
    IN_RANGE(4129, "integer", "smallint", integer_within<std::int32_t, std::int16_t>),
    IN_RANGE(4130, "smallint", "bigint", integer_within<std::int16_t, std::int64_t>),
    IN_RANGE(4131, "smallint", "integer", integer_within<std::int16_t, std::int32_t>),
    IN_RANGE(4132, "smallint", "smallint", integer_within<std::int16_t, std::int16_t>),
    IN_RANGE(4133, "date", "interval", date_within),
    IN_RANGE(4134, "timestamp", "interval", datetime_within<std::int64_t, type_oid::kTimestamp>),
    format_dependent(IN_RANGE(4135, "timestamptz", "interval",
                              datetime_within<std::int64_t, type_oid::kTimestamptz>)),
    IN_RANGE(4136, "interval", "interval", datetime_within<Interval, type_oid::kInterval>),
    IN_RANGE(4137, "time", "interval", time_within),
    IN_RANGE(4138, "timetz", "interval", timetz_within),
    IN_RANGE(4139, "double precision", "double precision", float_within<double>),
    IN_RANGE(4140, "real", "double precision", float_within<float>),
    IN_RANGE(4141, "numeric", "numeric", numeric_within),
    // Window frames compute their bounds on these numbers, because the operators of times wrap around at midnight.
    internal(16022, "aerolith_time_position(timetz) -> numeric",
             vectorise<numeric_position<timetz_position>>),
    internal(16023, "aerolith_time_position(interval) -> numeric",
             vectorise<numeric_position<time_offset_positions>>),
};

#undef IN_RANGE

}  // namespace

std::span<const FunctionSpec> in_range_functions() {
    return kInRangeFunctions;
}

}  // namespace aerolith

#include "catalog/time_partitions.h"

#include "catalog/value_bytes.h"
#include "common/number_spelling.h"
#include "types/datetime/calendar.h"
#include "types/type_info.h"

namespace aerolith {

bool is_time_type(Oid type) {
    using namespace type_oid;
    return type == kInt2 || type == kInt4 || type == kInt8 || type == kDate || type == kTimestamp ||
           type == kTimestamptz;
}

std::int64_t time_of(const Value& value) {
    const Oid type = value.type().oid;
    if (type == type_oid::kInt2) return value.as<std::int16_t>();
    if (type == type_oid::kInt4 || type == type_oid::kDate) return value.as<std::int32_t>();
    return value.as<std::int64_t>();
}

Value time_value(Type type, __int128 time) {
    if (time < INT64_MIN || time > INT64_MAX) return Value::null(type);
    const auto wide = static_cast<std::int64_t>(time);
    if (type.oid == type_oid::kInt2)
        return std::in_range<std::int16_t>(wide) ? Value::of(type, static_cast<std::int16_t>(wide))
                                                 : Value::null(type);
    if (type.oid == type_oid::kInt4 || type.oid == type_oid::kDate)
        return (type.oid == type_oid::kDate ? is_valid_date(wide)
                                            : std::in_range<std::int32_t>(wide))
                   ? Value::of(type, static_cast<std::int32_t>(wide))
                   : Value::null(type);
    return type.oid == type_oid::kInt8 || is_valid_timestamp(wide) ? Value::of(type, wide)
                                                                   : Value::null(type);
}

const IndexColumn* time_key(const RelationDescriptor& table) {
    const std::optional<PartitionKey>& key = table.partition_key;
    if (!key || key->strategy != 'r' || key->columns.size() != 1) return nullptr;
    const IndexColumn& column = key->columns[0];
    return column.number > 0 && !column.user_class && is_time_type(column.type.oid) ? &column
                                                                                    : nullptr;
}

static __int128 nominal_micros(Interval interval) {
    return (__int128{interval.months} * 30 + interval.days) * kMicrosPerDay + interval.microseconds;
}

Result<Interval> parse_age(std::string_view option, std::string_view text) {
    constexpr __int128 kMaxMicros = __int128{kMicrosPerDay} * 365 * 5000;
    const Result<Value> value = parse_typed(text, {type_oid::kInterval}, FormatSettings());
    if (value.ok()) {
        const auto age = value->as<Interval>();
        if (age.months >= 0 && age.days >= 0 && age.microseconds >= 0 &&
            nominal_micros(age) < kMaxMicros)
            return age;
    }
    return error(SqlState::kInvalidParameterValue, "invalid value for option \"{}\": {}", option,
                 text)
        .hint("Use a positive interval, such as '7 days'.");
}

Result<std::int64_t> parse_partition_interval(std::string_view text, Type type) {
    const bool is_integer = type_info(type.oid).category == 'N';
    auto width = is_integer ? number_or_zero<std::int64_t>(text)
                            : static_cast<std::int64_t>(
                                  nominal_micros(TRY(parse_age(kPartitionIntervalOption, text))));
    if (type.oid == type_oid::kDate) width = width % kMicrosPerDay == 0 ? width / kMicrosPerDay : 0;
    // A bound of timestamp(0) would be rounded.
    if (!is_integer && type.oid != type_oid::kDate && width % kMicrosPerSecond != 0) width = 0;
    if (width > 0) return width;
    return error(SqlState::kInvalidParameterValue, "invalid value for option \"{}\": {}",
                 kPartitionIntervalOption, text)
        .hint(fmt::format("For a column of type {}, use a positive {}.", format_type({type.oid}),
                          is_integer                    ? "integer"
                          : type.oid == type_oid::kDate ? "interval of whole days"
                                                        : "interval of whole seconds"));
}

std::optional<TimeRange> time_range(const RelationDescriptor& partition, Type type) {
    const PartitionBound& bound = *partition.partition_bound;
    if (bound.is_default) return std::nullopt;
    const auto time = [&](const BoundValue& value) -> __int128 {
        if (value.kind == BoundValue::Kind::kValue)
            return time_of(value_from_bytes(type, value.bytes));
        return value.kind == BoundValue::Kind::kMinimum ? -TimeRange::kUnbounded
                                                        : TimeRange::kUnbounded;
    };
    return TimeRange{time(bound.values[0]), time(bound.upper[0])};
}

}  // namespace aerolith

#include <cmath>

#include "functions/datetime/fields.h"
#include "functions/datetime/zone_arithmetic.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/datetime/datetime_text.h"
#include "types/datetime/interval.h"
#include "types/datetime/interval_infinity.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {
namespace {

using enum DateField;

/// The value of a field: `unscaled` divided by 10 to the power of `scale`.
struct FieldValue {
    __int128 unscaled = 0;
    int scale = 0;
};
using MaybeField = std::optional<FieldValue>;

FieldValue whole(std::int64_t value) {
    return {value, 0};
}

MaybeField time_field(DateField field, std::int64_t micros) {
    std::int64_t second_part = micros % kMicrosPerMinute;
    switch (field) {
        case kMicrosecond:
            return whole(second_part);
        case kMillisecond:
            return FieldValue{second_part, 3};
        case kSecond:
            return FieldValue{second_part, 6};
        case kMinute:
            return whole(micros / kMicrosPerMinute % 60);
        case kHour:
            return whole(micros / kMicrosPerHour);
        default:
            return std::nullopt;
    }
}

MaybeField date_field(DateField field, std::int64_t days) {
    CivilDate date = civil_from_days(days);
    std::int64_t year = date.year, shown = year > 0 ? year : year - 1;
    auto group = [&](std::int64_t size) {
        return whole(year > 0 ? (year + size - 1) / size : -((size - 1 - (year - 1)) / size));
    };
    switch (field) {
        case kDay:
            return whole(date.day);
        case kWeek:
            return whole(iso_week(days).week);
        case kMonth:
            return whole(date.month);
        case kQuarter:
            return whole((date.month - 1) / 3 + 1);
        case kYear:
            return whole(shown);
        case kDecade:
            return whole(floor_div(year, 10));
        case kCentury:
            return group(100);
        case kMillennium:
            return group(1000);
        case kDayOfWeek:
            return whole(day_of_week(days));
        case kIsoDayOfWeek:
            return whole((day_of_week(days) + 6) % 7 + 1);
        case kDayOfYear:
            return whole(days - days_from_civil(year, 1, 1) + 1);
        case kIsoYear: {
            std::int64_t iso = iso_week(days).year;
            return whole(iso > 0 ? iso : iso - 1);
        }
        default:
            return std::nullopt;
    }
}

MaybeField timestamp_field(DateField field, std::int64_t local, std::int64_t utc) {
    TimestampFields fields = split_timestamp(local);
    if (field == kEpoch) return FieldValue{static_cast<__int128>(utc) + kUnixEpochMicros, 6};
    if (field == kJulian) {
        // Whole days plus the fraction of the day, at the scale that numeric division produces.
        Numeric fraction =
            divide_numerics(Numeric::of(fields.time_of_day), Numeric::of(kMicrosPerDay)).value();
        __int128 day = fields.days + 2451545;
        return FieldValue{day * static_cast<__int128>(power_of_ten(fraction.scale)) +
                              static_cast<__int128>(fraction.small),
                          fraction.scale};
    }
    if (MaybeField value = time_field(field, fields.time_of_day)) return value;
    return date_field(field, fields.days);
}

MaybeField zone_field(DateField field, std::int32_t offset) {
    switch (field) {
        case kTimezone:
            return whole(offset);
        case kTimezoneHour:
            return whole(offset / 3600);
        case kTimezoneMinute:
            return whole(offset / 60 % 60);
        default:
            return std::nullopt;
    }
}

MaybeField interval_field_of(DateField field, const Interval& interval) {
    std::int64_t years = interval.months / 12;
    switch (field) {
        case kDay:
            return whole(interval.days);
        case kWeek:
            return whole(interval.days / 7);
        case kMonth:
            return whole(interval.months % 12);
        case kQuarter:
            return whole(interval.months % 12 / 3 + (interval.months < 0 ? -1 : 1));
        case kYear:
            return whole(years);
        case kDecade:
            return whole(years / 10);
        case kCentury:
            return whole(years / 100);
        case kMillennium:
            return whole(years / 1000);
        case kEpoch: {
            // A year counts 365.25 days, a month 30.
            __int128 days =
                static_cast<__int128>(years) * 36525 * 24 * 36 +
                (interval.months % 12 * 30 + static_cast<__int128>(interval.days)) * 86400;
            return FieldValue{days * kMicrosPerSecond + interval.microseconds, 6};
        }
        default:
            return time_field(field, interval.microseconds);
    }
}

/// extract returns numeric, whereas date_part returns double precision.
void write_numeric(const FieldValue& value, std::string& out) {
    Numeric number;
    number.negative = value.unscaled < 0;
    number.small = number.negative ? 0 - static_cast<UInt128>(value.unscaled)
                                   : static_cast<UInt128>(value.unscaled);
    number.scale = value.scale;
    encode_numeric(number, out);
}
double as_double(const FieldValue& value) {
    // A Julian day and the epoch of a huge interval have more digits than a double, so the whole part must be converted
    // separately to stay exact.
    constexpr __int128 kHuge = UINT64_MAX;
    if (value.scale > 6 || value.unscaled > kHuge || value.unscaled < -kHuge) {
        const auto unit = static_cast<__int128>(power_of_ten(value.scale));
        const __int128 units = value.unscaled / unit;
        return static_cast<double>(units) +
               static_cast<double>(value.unscaled % unit) / static_cast<double>(unit);
    }
    return static_cast<double>(value.unscaled) / std::pow(10.0, value.scale);
}

struct Extracted {
    MaybeField value;
    int infinity = 0;  // sign, for fields that grow with time
};

/// For an infinite timestamp, monotonically increasing fields are infinite and the others are NULL.
Extracted of_infinite(DateField field, bool negative) {
    bool grows = field == kYear || field == kDecade || field == kCentury || field == kMillennium ||
                 field == kIsoYear || field == kEpoch || field == kJulian;
    return {std::nullopt, grows ? (negative ? -1 : 1) : 0};
}

Result<Extracted> extract_timestamp(EvalContext&, std::string_view unit, std::int64_t value) {
    constexpr std::string_view kType = "timestamp without time zone";
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, kType);
    if (is_infinite_timestamp(value)) return of_infinite(*field, value < 0);
    MaybeField result = timestamp_field(*field, value, value);
    if (!result) return bad_date_field(unit, true, kType);
    return Extracted{result};
}
Result<Extracted> extract_timestamptz(EvalContext& context, std::string_view unit,
                                      std::int64_t value) {
    constexpr std::string_view kType = "timestamp with time zone";
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, kType);
    if (is_infinite_timestamp(value)) return of_infinite(*field, value < 0);
    std::int32_t offset = session_zone(context.format()).offset_at(value);
    MaybeField result = zone_field(*field, offset);
    if (!result) result = timestamp_field(*field, value + offset * kMicrosPerSecond, value);
    if (!result) return bad_date_field(unit, true, kType);
    return Extracted{result};
}
Result<Extracted> extract_date(EvalContext&, std::string_view unit, std::int32_t value) {
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, "date");
    if (is_infinite_date(value)) return of_infinite(*field, value < 0);
    MaybeField result = date_field(*field, value);
    if (*field == kEpoch) result = whole((value + kUnixEpochDays) * 86400);
    if (*field == kJulian) result = whole(value + 2451545);
    if (!result) return bad_date_field(unit, true, "date");
    return Extracted{result};
}
/// date_part() treats a date as the timestamp of its midnight.
Result<Extracted> extract_date_as_timestamp(EvalContext& context, std::string_view unit,
                                            std::int32_t value) {
    return extract_timestamp(context, unit, TRY(date_to_timestamp(value)));
}
Result<Extracted> extract_time(EvalContext&, std::string_view unit, std::int64_t value) {
    constexpr std::string_view kType = "time without time zone";
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, kType);
    MaybeField result = *field == kEpoch ? FieldValue{value, 6} : time_field(*field, value);
    if (!result) return bad_date_field(unit, true, kType);
    return Extracted{result};
}
Result<Extracted> extract_timetz(EvalContext&, std::string_view unit, Interval value) {
    constexpr std::string_view kType = "time with time zone";
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, kType);
    MaybeField result = *field == kEpoch
                            ? FieldValue{value.microseconds + value.days * kMicrosPerSecond, 6}
                            : time_field(*field, value.microseconds);
    if (!result) result = zone_field(*field, -value.days);
    if (!result) return bad_date_field(unit, true, kType);
    return Extracted{result};
}
Result<Extracted> extract_interval(EvalContext&, std::string_view unit, Interval value) {
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, "interval");
    MaybeField result = interval_field_of(*field, value);
    if (!result) return bad_date_field(unit, true, "interval");
    if (const int sign = infinity_sign(value))
        return *field == kHour || *field == kDay ? Extracted{std::nullopt, sign}
                                                 : of_infinite(*field, sign < 0);
    return Extracted{result};
}

template <class T, auto extract>
Result<bool> as_numeric(EvalContext& context, std::string_view unit, T value, std::string& out) {
    Extracted extracted = TRY(extract(context, unit, value));
    if (extracted.value)
        write_numeric(*extracted.value, out);
    else if (extracted.infinity)
        encode_numeric(Numeric::infinity(extracted.infinity < 0), out);
    else
        return false;
    return true;
}
template <class T, auto extract>
Result<std::optional<double>> as_float(EvalContext& context, std::string_view unit, T value) {
    Extracted extracted = TRY(extract(context, unit, value));
    if (extracted.value) return std::optional(as_double(*extracted.value));
    if (extracted.infinity)
        return std::optional(extracted.infinity * std::numeric_limits<double>::infinity());
    return std::optional<double>();
}

/// PostgreSQL adds the zone's offset to the epoch in floating point, which can change the last digit.
Result<std::optional<double>> timetz_part(EvalContext& context, std::string_view unit,
                                          Interval value) {
    if (find_date_field(unit) != kEpoch)
        return as_float<Interval, extract_timetz>(context, unit, value);
    return std::optional(static_cast<double>(value.microseconds) / 1e6 + value.days);
}

/// Returns the length of a unit in microseconds, or nullopt for a unit longer than a day.
std::optional<std::int64_t> length_of(DateField field) {
    switch (field) {
        case kMicrosecond:
            return 1;
        case kMillisecond:
            return 1000;
        case kSecond:
            return kMicrosPerSecond;
        case kMinute:
            return kMicrosPerMinute;
        case kHour:
            return kMicrosPerHour;
        case kDay:
            return kMicrosPerDay;
        default:
            return std::nullopt;
    }
}

/// Truncates a local timestamp to `field`. Returns nullopt if the field is not a unit to truncate to.
std::optional<std::int64_t> truncate_local(DateField field, std::int64_t timestamp) {
    if (const auto length = length_of(field)) return floor_div(timestamp, *length) * *length;
    TimestampFields fields = split_timestamp(timestamp);
    auto date = [](std::int64_t year, int month) {
        return days_from_civil(year, month, 1) * kMicrosPerDay;
    };
    std::int64_t year = fields.date.year;
    // Years BC group downwards from the year before 1.
    auto first_of = [&](std::int64_t size) {
        return year > 0 ? (year + size - 1) / size * size - (size - 1)
                        : -((size - 1 - year) / size) * size + 1;
    };
    switch (field) {
        case kWeek:
            return (fields.days - (day_of_week(fields.days) + 6) % 7) * kMicrosPerDay;
        case kMonth:
            return date(year, fields.date.month);
        case kQuarter:
            return date(year, (fields.date.month - 1) / 3 * 3 + 1);
        case kYear:
            return date(year, 1);
        case kDecade:
            return date(floor_div(year, 10) * 10, 1);
        case kCentury:
            return date(first_of(100), 1);
        case kMillennium:
            return date(first_of(1000), 1);
        default:
            return std::nullopt;
    }
}

Result<std::int64_t> truncate_in(std::string_view unit, std::int64_t local, std::string_view type) {
    const bool is_infinite = is_infinite_timestamp(local);
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, type);
    std::optional<std::int64_t> start = truncate_local(*field, is_infinite ? 0 : local);
    if (!start) return bad_date_field(unit, *field >= kTimezone, type);
    return is_infinite ? local : *start;
}
Result<std::int64_t> truncate_timestamp(std::string_view unit, std::int64_t value) {
    return truncate_in(unit, value, "timestamp without time zone");
}
/// Reuses the previous row's result where possible: rows are usually in time order, so neighbors tend to fall into the
/// same unit.
Status truncate_timestamps(EvalContext& context, std::span<const Vector> arguments,
                           std::size_t count, Vector& out) {
    const Vector& unit = arguments[0];
    const auto field = unit.is_constant() && !unit.is_null(0)
                           ? find_date_field(unit.view().get<std::string_view>(0))
                           : std::nullopt;
    if (!field || !truncate_local(*field, 0))
        return vectorise<truncate_timestamp>(context, arguments, count, out);
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    const VectorView values = arguments[1].view();
    std::int64_t* starts = out.data<std::int64_t>();
    // All timestamps of one day truncate to the same week, month or longer unit.
    const std::int64_t step = length_of(*field).value_or(kMicrosPerDay);
    std::int64_t from = 0, to = 0, start = 0;
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && values.is_null(row)) continue;
        const std::int64_t value = values.get<std::int64_t>(row);
        if (is_infinite_timestamp(value)) {
            starts[row] = value;
            continue;
        }
        if (value < from || value >= to) {
            from = floor_div(value, step) * step;
            to = from + step;
            start = length_of(*field) ? from : *truncate_local(*field, value);
        }
        starts[row] = start;
    }
    return {};
}
Result<std::int64_t> truncate_in_zone(std::string_view unit, std::int64_t value, const Zone& zone) {
    if (is_infinite_timestamp(value)) return truncate_in(unit, value, "timestamp with time zone");
    std::int64_t local = TRY(truncate_in(unit, zone.to_local(value), "timestamp with time zone"));
    auto field = find_date_field(unit);
    // For units shorter than a day, keep the input's UTC offset, so that a time in the hour repeated at a DST change
    // stays in the same occurrence.
    if (*field <= kHour) return local - zone.offset_at(value) * kMicrosPerSecond;
    return zone.to_utc(local);
}
Result<std::int64_t> truncate_timestamptz(EvalContext& context, std::string_view unit,
                                          std::int64_t value) {
    return truncate_in_zone(unit, value, session_zone(context.format()));
}
Result<std::int64_t> truncate_at_zone(EvalContext& context, std::string_view unit,
                                      std::int64_t value, std::string_view zone_name) {
    return truncate_in_zone(unit, value, TRY(named_zone(zone_name, context.format())));
}
Result<Interval> truncate_interval(std::string_view unit, Interval value) {
    auto field = find_date_field(unit);
    if (!field) return bad_date_field(unit, false, "interval");
    if (infinity_sign(value) && *field <= kMillennium && *field != kWeek) return value;
    std::int32_t years = value.months / 12;
    if (*field < kDay) {
        const std::int64_t length = *length_of(*field);
        return Interval{value.microseconds / length * length, value.days, value.months};
    }
    switch (*field) {
        case kDay:
            return Interval{0, value.days, value.months};
        case kMonth:
            return Interval{0, 0, value.months};
        case kQuarter:
            return Interval{0, 0, value.months / 3 * 3};
        case kYear:
            return Interval{0, 0, years * 12};
        case kDecade:
            return Interval{0, 0, years / 10 * 120};
        case kCentury:
            return Interval{0, 0, years / 100 * 1200};
        case kMillennium:
            return Interval{0, 0, years / 1000 * 12000};
        default:
            return bad_date_field(unit, *field == kWeek || *field >= kTimezone, "interval")
                .detail(*field == kWeek ? "Months usually have fractional weeks." : "");
    }
}

using I8 = std::int64_t;
using I4 = std::int32_t;

constexpr FunctionSpec kExtractFunctions[] = {
    function(6202, "extract(text, timestamp without time zone) -> numeric",
             vectorise<as_numeric<I8, extract_timestamp>>,
             "Extracts a field, such as the year or hour, from a timestamp.",
             {"SELECT extract(hour FROM timestamp '2001-02-16 20:38:40')", "20"}),
    format_dependent(function(6203, "extract(text, timestamp with time zone) -> numeric",
                              vectorise<as_numeric<I8, extract_timestamptz>>,
                              "Extracts a field, such as the year or hour, from a timestamp in the "
                              "session's time zone.")),
    function(6199, "extract(text, date) -> numeric", vectorise<as_numeric<I4, extract_date>>,
             "Extracts a field, such as the year or month, from a date.",
             {"SELECT extract(isodow FROM date '2001-02-18')", "7"}),
    function(6200, "extract(text, time without time zone) -> numeric",
             vectorise<as_numeric<I8, extract_time>>,
             "Extracts a field, such as the hour or minute, from a time of day.",
             {"SELECT extract(minute FROM time '20:38:40')", "38"}),
    function(6201, "extract(text, time with time zone) -> numeric",
             vectorise<as_numeric<Interval, extract_timetz>>,
             "Extracts a field, such as the hour or minute, from a time of day."),
    function(6204, "extract(text, interval) -> numeric",
             vectorise<as_numeric<Interval, extract_interval>>,
             "Extracts a field, such as the days or hours, from an interval.",
             {"SELECT extract(month FROM interval '2 years 3 months')", "3"}),
    function(2021, "date_part(text, timestamp without time zone) -> double precision",
             vectorise<as_float<I8, extract_timestamp>>,
             "Extracts a field, such as the year or hour, from a timestamp.",
             {"SELECT date_part('hour', timestamp '2001-02-16 20:38:40')", "20"}),
    format_dependent(function(1171, "date_part(text, timestamp with time zone) -> double precision",
                              vectorise<as_float<I8, extract_timestamptz>>,
                              "Extracts a field, such as the year or hour, from a timestamp in the "
                              "session's time zone.")),
    function(1384, "date_part(text, date) -> double precision",
             vectorise<as_float<I4, extract_date_as_timestamp>>,
             "Extracts a field, such as the year or month, from a date.",
             {"SELECT date_part('year', date '2001-02-18')", "2001"}),
    function(1385, "date_part(text, time without time zone) -> double precision",
             vectorise<as_float<I8, extract_time>>,
             "Extracts a field, such as the hour or minute, from a time of day."),
    function(1273, "date_part(text, time with time zone) -> double precision",
             vectorise<timetz_part>,
             "Extracts a field, such as the hour or minute, from a time of day."),
    function(1172, "date_part(text, interval) -> double precision",
             vectorise<as_float<Interval, extract_interval>>,
             "Extracts a field, such as the days or hours, from an interval.",
             {"SELECT date_part('month', interval '2 years 3 months')", "3"}),
    function(2020, "date_trunc(text, timestamp without time zone) -> timestamp without time zone",
             truncate_timestamps, "Truncates a timestamp to the given unit.",
             {"SELECT date_trunc('hour', timestamp '2001-02-16 20:38:40')", "2001-02-16 20:00:00"}),
    format_dependent(
        function(1217, "date_trunc(text, timestamp with time zone) -> timestamp with time zone",
                 vectorise<truncate_timestamptz>,
                 "Truncates a timestamp to the given unit in the session's time zone.")),
    format_dependent(function(
        1284, "date_trunc(text, timestamp with time zone, text) -> timestamp with time zone",
        vectorise<truncate_at_zone>,
        "Truncates a timestamp to the given unit in the given time zone.")),
    function(
        1218, "date_trunc(text, interval) -> interval", vectorise<truncate_interval>,
        "Truncates an interval to the given unit.",
        {"SELECT date_trunc('hour', interval '2 days 3 hours 40 minutes')", "2 days 03:00:00"}),
};

}  // namespace

std::span<const FunctionSpec> extract_functions() {
    return kExtractFunctions;
}

}  // namespace aerolith

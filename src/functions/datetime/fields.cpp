#include "functions/datetime/fields.h"

#include "types/datetime/interval_infinity.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

struct FieldName {
    std::string_view name;
    DateField field;
};
using enum DateField;
constexpr FieldName kFieldNames[] = {
    {"microseconds", kMicrosecond},
    {"microsecond", kMicrosecond},
    {"us", kMicrosecond},
    {"usec", kMicrosecond},
    {"milliseconds", kMillisecond},
    {"millisecond", kMillisecond},
    {"ms", kMillisecond},
    {"msec", kMillisecond},
    {"second", kSecond},
    {"seconds", kSecond},
    {"sec", kSecond},
    {"secs", kSecond},
    {"s", kSecond},
    {"minute", kMinute},
    {"minutes", kMinute},
    {"min", kMinute},
    {"mins", kMinute},
    {"m", kMinute},
    {"hour", kHour},
    {"hours", kHour},
    {"hr", kHour},
    {"hrs", kHour},
    {"h", kHour},
    {"day", kDay},
    {"days", kDay},
    {"d", kDay},
    {"week", kWeek},
    {"weeks", kWeek},
    {"w", kWeek},
    {"month", kMonth},
    {"months", kMonth},
    {"mon", kMonth},
    {"mons", kMonth},
    {"quarter", kQuarter},
    {"qtr", kQuarter},
    {"year", kYear},
    {"years", kYear},
    {"yr", kYear},
    {"yrs", kYear},
    {"y", kYear},
    {"decade", kDecade},
    {"decades", kDecade},
    {"dec", kDecade},
    {"century", kCentury},
    {"centuries", kCentury},
    {"cent", kCentury},
    {"c", kCentury},
    {"millennium", kMillennium},
    {"millennia", kMillennium},
    {"mil", kMillennium},
    {"dow", kDayOfWeek},
    {"isodow", kIsoDayOfWeek},
    {"doy", kDayOfYear},
    {"isoyear", kIsoYear},
    {"epoch", kEpoch},
    {"julian", kJulian},
    {"j", kJulian},
    {"jd", kJulian},
    {"mm", kMinute},
    {"timezone", kTimezone},
    {"timezone_hour", kTimezoneHour},
    {"timezone_minute", kTimezoneMinute},
    {"timezone_h", kTimezoneHour},
    {"timezone_m", kTimezoneMinute},
};

}  // namespace

[[gnu::noinline]] std::optional<DateField> find_date_field(std::string_view name) {
    // Cache the last match, because consecutive rows usually request the same field.
    static thread_local const FieldName* last = kFieldNames;
    if (equals_ignoring_case(name, last->name)) return last->field;
    for (const FieldName& entry : kFieldNames)
        if (equals_ignoring_case(name, entry.name)) return (last = &entry)->field;
    return std::nullopt;
}

Error bad_date_field(std::string_view unit, bool known, std::string_view type_name) {
    const std::string lower = with_ascii_lower(unit);
    if (known)
        return error(SqlState::kFeatureNotSupported, "unit \"{}\" not supported for type {}", lower,
                     type_name);
    return error(SqlState::kInvalidParameterValue, "unit \"{}\" not recognized for type {}", lower,
                 type_name);
}

Result<std::int64_t> date_to_timestamp(std::int32_t date) {
    if (is_infinite_date(date)) return date < 0 ? kTimestampMinusInfinity : kTimestampInfinity;
    if (date >= kTimestampEnd / kMicrosPerDay)
        return Error(SqlState::kDatetimeFieldOverflow, "date out of range for timestamp");
    return date * kMicrosPerDay;
}

IsoWeek iso_week(std::int64_t days) {
    // A week belongs to the year that contains its Thursday.
    int weekday = (day_of_week(days) + 6) % 7;
    std::int64_t thursday = days - weekday + 3;
    std::int64_t year = civil_from_days(thursday).year;
    return {year, static_cast<int>((thursday - days_from_civil(year, 1, 1)) / 7) + 1};
}

std::optional<std::int64_t> add_interval(std::int64_t timestamp, const Interval& interval) {
    if (const int sign = infinity_sign(interval)) {
        const std::int64_t end = sign > 0 ? kTimestampInfinity : kTimestampMinusInfinity;
        if (is_infinite_timestamp(timestamp) && timestamp != end) return std::nullopt;
        return end;
    }
    if (is_infinite_timestamp(timestamp)) return timestamp;
    if (interval.months || interval.days) {
        TimestampFields fields = split_timestamp(timestamp);
        std::int64_t days = fields.days;
        if (interval.months) {
            std::int64_t month = fields.date.year * 12 + fields.date.month - 1 + interval.months;
            std::int64_t year = floor_div(month, 12);
            int month_of_year = static_cast<int>(month - year * 12) + 1;
            days = days_from_civil(year, month_of_year,
                                   std::min(fields.date.day, days_in_month(year, month_of_year)));
        }
        days += interval.days;
        if (days < kFirstDay - 1 || days > kTimestampEnd / kMicrosPerDay) return std::nullopt;
        timestamp = days * kMicrosPerDay + fields.time_of_day;
    }
    if (__builtin_add_overflow(timestamp, interval.microseconds, &timestamp) ||
        !is_valid_timestamp(timestamp))
        return std::nullopt;
    return timestamp;
}

}  // namespace aerolith

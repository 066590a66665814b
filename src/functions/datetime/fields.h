#pragma once

#include <optional>
#include <string_view>

#include "common/result.h"
#include "types/datetime/calendar.h"
#include "types/numeric/numeric.h"

namespace aerolith {

/// The fields and units accepted by extract, date_part and date_trunc.
enum class DateField {
    kMicrosecond,
    kMillisecond,
    kSecond,
    kMinute,
    kHour,
    kDay,
    kWeek,
    kMonth,
    kQuarter,
    kYear,
    kDecade,
    kCentury,
    kMillennium,
    kDayOfWeek,
    kIsoDayOfWeek,
    kDayOfYear,
    kIsoYear,
    kEpoch,
    kJulian,
    kTimezone,
    kTimezoneHour,
    kTimezoneMinute,
};

/// Looks up a field by name or abbreviation, ignoring case. Returns nullopt if the name is unknown.
std::optional<DateField> find_date_field(std::string_view name);
/// Returns the error for a date/time unit that `type_name` does not accept: 0A000 ("not supported") if the unit is a
/// `known` one, otherwise 22023 ("not recognized").
Error bad_date_field(std::string_view unit, bool known, std::string_view type_name);

/// Returns the midnight that starts `date`. Fails with 22008 if the date is after the last timestamp.
Result<std::int64_t> date_to_timestamp(std::int32_t date);

/// An ISO 8601 week number (1 to 53) and the week-numbering year it belongs to.
struct IsoWeek {
    std::int64_t year;
    int week;
};
/// Returns the ISO week of the date `days` days after 2000-01-01.
IsoWeek iso_week(std::int64_t days);

/// Adds an interval to a local timestamp: first the months (clamping the day to the end of the month), then the days,
/// then the time. Returns nullopt if the result is out of range.
std::optional<std::int64_t> add_interval(std::int64_t timestamp, const Interval& interval);
/// Divides an interval. Fractional months carry into days, and fractional days into the time field.
/// REQUIRES: `divisor` is not 0.
Result<Interval> divide_interval(const Interval& value, double divisor);
Result<Interval> multiply_interval(Interval value, double factor);
Result<Interval> subtract_intervals(Interval left, Interval right);

}  // namespace aerolith

// Converts the fields parsed by a template into a date and a time of day.
#include "functions/format/template_reader.h"
#include "types/datetime/calendar.h"

namespace aerolith {
namespace {

/// Returns the astronomical year, in which 0 is 1 BC.
std::int64_t year_of(const TemplateDateTime& read) {
    const std::int64_t century = read.bc ? -read.century : read.century;
    if (century && read.year == 0) return (century > 0 ? century - 1 : century) * 100 + 1;
    if (century && read.year_digits <= 2) {
        const std::int64_t within = read.year % 100;
        if (within == 0) return century * 100 + (century < 0);
        return century > 0 ? (century - 1) * 100 + within : (century + 1) * 100 - within + 1;
    }
    const std::int64_t year = read.bc ? -read.year : read.year;
    return year + (year < 0);
}

std::int64_t first_iso_day(std::int64_t year) {
    const std::int64_t fourth = days_from_civil(year, 1, 4);
    return fourth - (day_of_week(fourth) + 6) % 7;
}

/// Returns the date as days since 2000-01-01, or nullopt if it does not exist. More specific fields override less
/// specific ones.
Result<std::optional<std::int64_t>> day_of(const TemplateDateTime& read) {
    constexpr std::int64_t kJulianOf2000 = 2451545;
    std::int64_t year = year_of(read), month = 1, day = 1;
    bool is_whole = (read.year || read.century) && read.month && (read.day || read.week_of_month);
    auto become = [&](std::int64_t days) {
        const auto date = civil_from_days(days);
        year = date.year, month = date.month, day = date.day, is_whole = true;
    };
    if (read.julian) become(read.julian - kJulianOf2000);
    if (read.week && read.iso) {
        const std::int64_t behind_monday = read.weekday > 1 ? read.weekday - 2 : read.weekday * 6;
        become(first_iso_day(year) + (read.week - 1) * 7 + behind_monday);
    }
    const std::int64_t of_year = read.week && !read.iso ? read.week * 7 - 6 : read.day_of_year;
    if (read.day || read.week_of_month)
        day = read.week_of_month ? read.week_of_month * 7 - 6 : read.day;
    if (read.month) month = read.month;
    if (of_year && (month <= 1 || day <= 1)) {
        if (year == 0 && !read.bc)
            return Error(SqlState::kInvalidDatetimeFormat,
                         "cannot calculate day of year without year information");
        if (read.iso) return std::optional(first_iso_day(year) + of_year - 1);
        if (of_year < 0 || of_year > 365 + is_leap_year(year)) return std::optional<std::int64_t>();
        const auto date = civil_from_days(days_from_civil(year, 1, 1) + of_year - 1);
        month = month <= 1 ? date.month : month;
        day = day <= 1 ? date.day : day;
        is_whole |= read.year || read.century;
    }
    if (month < 1 || month > 12 || day < 1 ||
        day > (is_whole ? days_in_month(year, static_cast<int>(month)) : 31))
        return std::optional<std::int64_t>();
    return std::optional(days_from_civil(year, static_cast<int>(month), 1) + day - 1);
}

}  // namespace

Result<DayAndTime> resolve_datetime(TemplateDateTime read, std::string_view text) {
    if (!read.hour) read.hour = read.seconds_of_day / 3600;
    if (!read.minute) read.minute = read.seconds_of_day / 60 % 60;
    if (!read.second) read.second = read.seconds_of_day % 60;
    if (read.twelve_hours) {
        if (read.hour < 1 || read.hour > 12) {
            return error(SqlState::kInvalidDatetimeFormat,
                         "hour \"{}\" is invalid for the 12-hour clock", read.hour)
                .hint("Use the 24-hour clock, or give an hour between 1 and 12.");
        }
        read.hour = read.hour % 12 + (read.afternoon ? 12 : 0);
    }
    const std::optional<std::int64_t> days = TRY(day_of(read));
    auto is_below = [](std::int64_t value, std::int64_t end) { return value >= 0 && value < end; };
    if (!days || !is_below(read.hour, 24) || !is_below(read.minute, 60) ||
        !is_below(read.second, 60) || !is_below(read.micros, kMicrosPerSecond))
        return error(SqlState::kDatetimeFieldOverflow, "date/time field value out of range: \"{}\"",
                     text);
    if (!is_below(read.zone_hours, 16) || !is_below(read.zone_minutes, 60))
        return error(SqlState::kInvalidTimeZoneDisplacementValue,
                     "time zone displacement out of range: \"{}\"", text);
    return DayAndTime{*days, read.hour * kMicrosPerHour + read.minute * kMicrosPerMinute +
                                 read.second * kMicrosPerSecond + read.micros};
}

}  // namespace aerolith

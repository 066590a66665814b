#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "types/datetime/calendar.h"
#include "types/datetime/zone.h"
#include "types/format_settings.h"

namespace aerolith {

/// The components of a parsed date/time string, before conversion to a specific type.
struct ParsedDateTime {
    bool infinity = false, minus_infinity = false;
    bool has_date = false, has_time = false;
    std::int64_t days = 0;  // days since 2000-01-01
    std::int64_t time_of_day = 0;        // microseconds; 24:00:00 allowed
    std::optional<std::int32_t> offset;  // seconds east of UTC
    std::optional<Zone> zone;

    std::int64_t local() const { return days * kMicrosPerDay + time_of_day; }
    /// Returns the timestamp in UTC, using the input's time zone if it has one and otherwise the session's.
    std::int64_t utc(const FormatSettings& settings) const;
};

/// Parses date/time input as PostgreSQL does. `type_name`, such as "date" or "timestamp with time zone", appears in
/// error messages and selects the time-only syntax for time types.
Result<ParsedDateTime> parse_datetime(std::string_view text, std::string_view type_name,
                                      const FormatSettings& settings);

Error datetime_out_of_range(std::string_view text);  // 22008 date/time field value out of range
Error timestamp_out_of_range();                      // 22008 timestamp out of range

void print_date(std::int32_t date, const FormatSettings& settings, std::string& out);
void print_time_of_day(std::int64_t micros, std::string& out);
/// Appends a UTC offset such as "+02" or "+05:30".
void print_offset(std::int32_t seconds_east, std::string& out);
void print_timestamp(std::int64_t timestamp, const FormatSettings& settings, std::string& out);
void print_timestamptz(std::int64_t timestamp, const FormatSettings& settings, std::string& out);

inline constexpr std::string_view kMonthNames[] = {"January",   "February", "March",    "April",
                                                   "May",       "June",     "July",     "August",
                                                   "September", "October",  "November", "December"};
inline constexpr std::string_view kDayNames[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                                 "Thursday", "Friday", "Saturday"};

}  // namespace aerolith

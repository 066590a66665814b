#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "types/datetime/calendar.h"
#include "types/format_settings.h"

namespace aerolith {

/// The field bits in an interval's typmod (as in INTERVAL '1' DAY TO SECOND), with the same values as in PostgreSQL.
namespace interval_field {
inline constexpr int kMonth = 1 << 1, kYear = 1 << 2, kDay = 1 << 3, kHour = 1 << 10,
                     kMinute = 1 << 11, kSecond = 1 << 12, kAll = 0x7FFF;
}
/// Returns the interval_field bits of a typmod, or kAll if there is no typmod.
inline int interval_range(std::int32_t typmod) {
    return typmod < 0 ? interval_field::kAll : typmod >> 16 & 0x7FFF;
}
/// Returns the number of fractional second digits in a typmod, or 0xFFFF if unspecified.
inline int interval_precision(std::int32_t typmod) {
    return typmod < 0 ? 0xFFFF : typmod & 0xFFFF;
}

/// Parses an interval in PostgreSQL, SQL-standard or ISO 8601 format and applies `typmod`.
Result<Interval> parse_interval(std::string_view text, std::int32_t typmod,
                                const FormatSettings& settings);
void print_interval(const Interval& interval, IntervalStyle style, std::string& out);
/// Applies `typmod`: discards the fields smaller than its smallest field and rounds the seconds to its precision.
Result<Interval> fit_interval(Interval interval, std::int32_t typmod);
std::string interval_modifier_text(std::int32_t typmod);

/// Returns the length in microseconds by which intervals are compared, counting a month as 30 days and a day as 24
/// hours.
__int128 interval_span(const Interval& interval);
Error interval_out_of_range();
/// Adds two intervals field by field. Fails with 22008 if a field overflows.
Result<Interval> add_intervals(const Interval& left, const Interval& right);

}  // namespace aerolith

#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "functions/format/date_template.h"
#include "types/format_settings.h"

namespace aerolith {

/// The date/time fields parsed from a string by a template. Fields that the input does not specify are zero.
struct TemplateDateTime {
    std::int64_t year = 0, month = 0, day = 0, day_of_year = 0, hour = 0, minute = 0, second = 0,
                 micros = 0;
    std::int64_t century = 0, week = 0, week_of_month = 0, weekday = 0, julian = 0,
                 seconds_of_day = 0;
    std::int64_t zone_hours = 0, zone_minutes = 0;
    int year_digits = 0;
    int precision = -1;  // fractional digits requested by FF1 to FF6; -1 if unspecified
    bool bc = false, afternoon = false, twelve_hours = false, iso = false, has_zone = false,
         zone_negative = false;
};

/// Parses `text` according to the template `parts`. If `strict` is true, every character must match the template, as
/// the SQL standard requires for SQL/JSON.
Result<TemplateDateTime> read_by_template(std::string_view text,
                                          const std::vector<TemplatePart>& parts,
                                          AbbreviationSet set, bool strict = false);

/// A date in days since 2000-01-01 and a time of day in microseconds.
struct DayAndTime {
    std::int64_t days, time;
};

/// Validates the parsed fields and combines them into a date and a time. Fails with 22007, 22008 or 22009 if they are
/// invalid. `text` is the original input, used only in error messages.
Result<DayAndTime> resolve_datetime(TemplateDateTime read, std::string_view text);

}  // namespace aerolith

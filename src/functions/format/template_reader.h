#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "functions/format/date_template.h"

namespace aerolith {

/// What a text says by a template; nothing said is zero.
struct ReadMoment {
    std::int64_t year = 0, month = 0, day = 0, day_of_year = 0, hour = 0, minute = 0, second = 0,
                 micros = 0;
    std::int64_t century = 0, week = 0, week_of_month = 0, weekday = 0, julian = 0,
                 seconds_of_day = 0;
    std::int64_t zone_hours = 0, zone_minutes = 0;
    int year_digits = 0;
    int precision = -1;  // digits of FF1 ... FF6
    bool bc = false, afternoon = false, twelve_hours = false, iso = false, has_zone = false,
         zone_negative = false;
};

/// `strict`: as the standard has it for SQL/JSON, every character as the template says.
Result<ReadMoment> read_by_template(std::string_view text, const std::vector<TemplatePart>& parts,
                                    bool strict = false);

/// Days and microseconds of what was read; `text` for the message when a field is out of range.
struct Placed {
    std::int64_t days, time;
};

Result<Placed> place_moment(ReadMoment read, std::string_view text);

}  // namespace aerolith

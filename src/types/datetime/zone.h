#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/format_settings.h"

namespace aerolith {

struct SummerTime;

/// A time zone by name, by POSIX's rules, or a fixed offset from UTC.
struct Zone {
    const date::time_zone* named = nullptr;
    std::shared_ptr<const SummerTime> summer;  // of one that is given by its rules
    std::int32_t fixed_seconds = 0;            // east of UTC
    std::string abbreviation;                  // of a fixed one, as it was written

    /// Seconds east of UTC at a moment given in UTC (microseconds since 2000-01-01), and the
    /// abbreviation in force.
    std::int32_t offset_at(std::int64_t utc, std::string* abbreviation_out = nullptr) const;
    /// UTC moment of a local time; in a gap or an overlap PostgreSQL's choice, standard time.
    std::int64_t to_utc(std::int64_t local) const;
    std::int64_t to_local(std::int64_t utc) const;
    /// The same offset always.
    bool is_fixed() const;
};

Zone session_zone(const FormatSettings& settings);
/// A name of the time zone database ("Europe/Berlin", any case), an abbreviation ("CEST"), or a
/// POSIX zone ("UTC+3", "-02:00", "CET-1CEST,M3.5.0,M10.5.0/3": west is positive there). Empty when
/// it is none of these.
std::optional<Zone> find_zone(std::string_view name);
/// The same without abbreviations, as the setting TimeZone takes them; `name` becomes as PostgreSQL
/// writes it: "Europe/Berlin", "UTC+3".
std::optional<Zone> find_setting_zone(std::string& name);
/// What it calls an offset: "<+05:30>-05:30"
std::string offset_zone_name(std::int32_t seconds_east);
/// Of an abbreviation that always means the same.
std::optional<std::int32_t> abbreviation_offset(std::string_view lower);
/// Of one whose offset has changed in history: the zone that says which.
std::optional<Zone> abbreviated_zone(std::string_view lower);

/// What a zone or an abbreviation stands for at a moment.
struct ZoneAtMoment {
    std::string name, abbreviation;
    std::int32_t seconds = 0;  // east of UTC
    bool is_summer_time = false;
};
/// All zones of the database, by their names.
std::vector<ZoneAtMoment> zones_at(std::int64_t utc);
/// All abbreviations, in their order.
std::vector<ZoneAtMoment> abbreviations_at(std::int64_t utc);
/// 22023 `time zone "x" not recognized`
Error unknown_zone(std::string_view name);

}  // namespace aerolith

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

struct DstRules;

/// A time zone: an entry of the IANA time zone database, a POSIX rule specification, or a fixed offset from UTC. All
/// timestamps are in microseconds since 2000-01-01.
struct Zone {
    const date::time_zone* named = nullptr;
    std::shared_ptr<const DstRules> summer;  // daylight saving rules of a POSIX zone
    std::int32_t fixed_seconds = 0;          // east of UTC
    std::string abbreviation;                // the abbreviation as written, if any

    /// Returns the offset in seconds east of UTC at the UTC timestamp `utc`. Stores the abbreviation in effect in
    /// `abbreviation_out` unless that is nullptr.
    std::int32_t offset_at(std::int64_t utc, std::string* abbreviation_out = nullptr) const;
    /// Converts a local time to UTC. Like PostgreSQL, uses standard time for a local time that is skipped or repeated
    /// by a daylight saving transition.
    std::int64_t to_utc(std::int64_t local) const;
    std::int64_t to_local(std::int64_t utc) const;
    /// Returns true if the zone's UTC offset never changes.
    bool is_fixed() const;
};

Zone session_zone(const FormatSettings& settings);
/// Looks up a time zone by its database name ("Europe/Berlin", case-insensitive), by abbreviation ("CEST"), or as a
/// POSIX specification ("UTC+3", "-02:00", "CET-1CEST,M3.5.0,M10.5.0/3", where positive offsets are west of UTC).
/// Returns nullopt if `name` is none of these.
std::optional<Zone> find_zone(std::string_view name,
                              AbbreviationSet set = AbbreviationSet::kDefault);
/// Like find_zone(), but for the TimeZone setting, which does not accept abbreviations. Rewrites `name` to PostgreSQL's
/// canonical spelling, such as "Europe/Berlin" or "UTC+3".
std::optional<Zone> find_setting_zone(std::string& name);
/// Returns PostgreSQL's TimeZone name for a fixed offset, such as "<+05:30>-05:30".
std::string offset_zone_name(std::int32_t seconds_east);
/// Returns the offset in seconds east of UTC of a lowercase abbreviation, or nullopt if it is unknown or its offset has
/// varied over time.
std::optional<std::int32_t> abbreviation_offset(std::string_view lower, AbbreviationSet set);
/// Returns the zone that defines a lowercase abbreviation whose offset has varied over time, or nullopt for any other
/// name.
std::optional<Zone> abbreviated_zone(std::string_view lower, AbbreviationSet set);

/// The UTC offset and abbreviation of a time zone at one point in time.
struct ZoneOffsetInfo {
    std::string name, abbreviation;
    std::int32_t seconds = 0;  // east of UTC
    bool is_daylight_saving = false;
};
/// Returns the name and offset at timestamp `utc` of every zone in the time zone database.
std::vector<ZoneOffsetInfo> zones_at(std::int64_t utc);
/// Returns the offset at timestamp `utc` of every abbreviation of `set`.
std::vector<ZoneOffsetInfo> abbreviations_at(std::int64_t utc, AbbreviationSet set);
/// Returns error 22023: `time zone "<name>" not recognized`.
Error unknown_zone(std::string_view name);

}  // namespace aerolith

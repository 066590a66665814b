#include "types/datetime/zone.h"

#include <date/tz.h>

// In C++20, the library header's unqualified use of this name is ambiguous (findings/date-posix-zones-in-cpp20.sh).
namespace Posix {
using date::hh_mm_ss;
}
#include <date/ptz.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <map>

#include "types/datetime/calendar.h"
#include "types/type_parts.h"

namespace aerolith {

struct DstRules {
    Posix::time_zone rules;
    std::string abbreviation;
};

namespace {

using Seconds = std::chrono::seconds;

struct Abbreviation {
    std::string_view name;
    std::int32_t seconds;
    std::string_view zone;  // set if the offset has varied over time
};
constexpr Abbreviation kAbbreviations[] = {
#define AEROLITH_OFFSET(name, seconds) {name, seconds, {}},
#define AEROLITH_ZONE(name, zone) {name, 0, zone},
#include "postgresql/zone_abbreviations.def"
#undef AEROLITH_OFFSET
#undef AEROLITH_ZONE
};

constexpr std::pair<AbbreviationSet, Abbreviation> kRegionalAbbreviations[] = {
#include "postgresql/regional_abbreviations.def"
};

/// The abbreviations that denote daylight saving time, sorted for binary search.
constexpr std::string_view kDstAbbreviations[] = {
    "acdt", "acsst", "adt",  "aedt", "aesst",  "akdt",   "almst",  "awsst",  "azost",
    "bdst", "brst",  "bst",  "cadt", "cdt",    "cest",   "cetdst", "chadt",  "clst",
    "clt",  "easst", "east", "edt",  "eest",   "eetdst", "egst",   "fjst",   "fnst",
    "idt",  "kdt",   "kgst", "lhdt", "mdt",    "mest",   "mesz",   "metdst", "msd",
    "must", "ndt",   "nzdt", "pdt",  "pkst",   "pmdt",   "pyst",   "sadt",   "ulast",
    "uyst", "uzst",  "wadt", "wdt",  "wetdst", "wgst",   "yekst"};

const Abbreviation* find_abbreviation(std::string_view lower, AbbreviationSet set) {
    for (const auto& [region, entry] : kRegionalAbbreviations)
        if (region == set && entry.name == lower) return &entry;
    auto found = std::ranges::find(kAbbreviations, lower, &Abbreviation::name);
    return found == std::end(kAbbreviations) ? nullptr : &*found;
}

/// The zone files end in 2037, so a later time uses the rules of an earlier year with the same calendar. Returns the
/// number of seconds to subtract to reach that year.
std::int64_t beyond_files(std::int64_t unix_seconds) {
    std::int64_t year = civil_from_days(floor_div(unix_seconds, 86400) - kUnixEpochDays).year;
    if (year < 2037) return 0;
    std::int64_t first = days_from_civil(year, 1, 1);
    for (std::int64_t like = 2009; like < 2037; ++like) {
        std::int64_t start = days_from_civil(like, 1, 1);
        if (is_leap_year(like) == is_leap_year(year) && (first - start) % 7 == 0)
            return (first - start) * 86400;
    }
    return 0;
}

const std::map<std::string, const date::time_zone*>& zones_by_name() {
    static const auto* zones = [] {
        auto map = std::make_unique<std::map<std::string, const date::time_zone*>>();
        for (const date::time_zone& zone : date::get_tzdb().zones)
            map->emplace(with_ascii_lower(zone.name()), &zone);
        return map.release();
    }();
    return *zones;
}

/// Returns the time at which to look up the rules for the timestamp `micros`.
template <class Moment>
Moment rule_time(std::int64_t micros) {
    const std::int64_t seconds = floor_div(micros, kMicrosPerSecond) + kUnixEpochDays * 86400;
    return Moment(Seconds(seconds - beyond_files(seconds)));
}

/// Removes and returns the leading abbreviation: "UTC" from "UTC+3", or "+03" from "<+03>-3".
std::string_view take_abbreviation(std::string_view& text) {
    const bool has_brackets = text.starts_with('<');
    const std::size_t end =
        std::min(text.find_first_of(has_brackets ? ">" : "0123456789,+-"), text.size());
    const std::string_view name = text.substr(has_brackets, end - has_brackets);
    text.remove_prefix(std::min(end + has_brackets, text.size()));
    return name;
}

/// Removes a leading offset such as "+2:30" from `text` and returns it in seconds west of UTC.
std::optional<std::int32_t> take_offset(std::string_view& text) {
    const int sign = text.starts_with('-') ? -1 : 1;
    if (text.starts_with('+') || text.starts_with('-')) text.remove_prefix(1);
    std::uint32_t parts[3] = {};
    for (std::uint32_t& part : parts) {
        const auto [end, failure] = std::from_chars(text.begin(), text.end(), part);
        if (failure != std::errc()) return std::nullopt;
        text = {end, text.end()};
        if (!text.starts_with(':') || &part == &parts[2]) break;
        text.remove_prefix(1);
    }
    if (parts[0] > 167 || parts[1] > 59 || parts[2] > 60) return std::nullopt;
    return sign * static_cast<std::int32_t>(parts[0] * 3600 + parts[1] * 60 + parts[2]);
}

std::string offset_text(std::int32_t seconds) {
    const std::int32_t size = std::abs(seconds);
    return fmt::format("{}{}:{:02}:{:02}", seconds < 0 ? '-' : '+', size / 3600, size / 60 % 60,
                       size % 60);
}

/// Parses a POSIX zone such as "UTC+3", "+02:30", "<+03>-3" or "EST5EDT,M3.2.0,M11.1.0", where positive offsets are
/// west of UTC. The date library is stricter about abbreviations than PostgreSQL, so it is given the placeholders STD
/// and DST.
std::optional<Zone> posix_zone(std::string_view text) {
    Zone zone;
    zone.abbreviation = take_abbreviation(text);
    const std::optional<std::int32_t> west = take_offset(text);
    if (!west) return std::nullopt;
    zone.fixed_seconds = -*west;
    if (text.empty()) return zone;
    const std::string abbreviation(take_abbreviation(text));
    const std::optional<std::int32_t> in_summer =
        text.empty() || text.starts_with(',') ? *west - 3600 : take_offset(text);
    if (abbreviation.empty() || !in_summer) return std::nullopt;
    try {
        const Posix::time_zone rules(fmt::format("STD{}DST{}{}", offset_text(*west),
                                                 offset_text(*in_summer),
                                                 text.empty() ? ",M3.2.0,M11.1.0" : text));
        zone.summer = std::make_shared<const DstRules>(DstRules{rules, abbreviation});
    } catch (const std::runtime_error&) {
        return std::nullopt;
    }
    return zone;
}

/// Returns the offset that `abbreviation` denoted in `period`, or in the latest earlier period that used it.
std::optional<std::int32_t> abbreviated_offset(const date::time_zone& zone, date::sys_info period,
                                               std::string_view abbreviation) {
    constexpr std::int64_t kBeforeAllRules = -10'000'000'000;
    while (period.abbrev != abbreviation) {
        if (period.begin.time_since_epoch().count() < kBeforeAllRules) return std::nullopt;
        period = zone.get_info(period.begin - Seconds(1));
    }
    return static_cast<std::int32_t>(period.offset.count());
}

/// Returns the zone's period at `micros`. `Moment` is date::sys_seconds or date::local_seconds. REQUIRES: the zone is
/// named or has daylight saving rules.
template <class Moment>
auto period_at(const Zone& zone, std::int64_t micros) {
    const auto moment = rule_time<Moment>(micros);
    return zone.named ? zone.named->get_info(moment) : zone.summer->rules.get_info(moment);
}

/// Caches the last period per thread, because consecutive timestamps usually share one and the library's lookup is
/// slow.
[[gnu::noinline]] std::int32_t named_offset_at(const date::time_zone& zone, std::int64_t micros) {
    struct Period {
        const date::time_zone* zone = nullptr;
        date::sys_seconds begin, end;
        std::int32_t offset = 0;
    };
    constinit thread_local Period last{};
    const auto moment = rule_time<date::sys_seconds>(micros);
    if (last.zone != &zone || moment < last.begin || moment >= last.end) {
        const date::sys_info info = zone.get_info(moment);
        last = {&zone, info.begin, info.end, static_cast<std::int32_t>(info.offset.count())};
    }
    return last.offset;
}

}  // namespace

std::int32_t Zone::offset_at(std::int64_t utc, std::string* abbreviation_out) const {
    if (!named && !summer) {
        if (abbreviation_out) *abbreviation_out = abbreviation;
        return fixed_seconds;
    }
    if (named && abbreviation.empty() && !abbreviation_out) return named_offset_at(*named, utc);
    const date::sys_info info = period_at<date::sys_seconds>(*this, utc);
    if (named && !abbreviation.empty()) {
        if (abbreviation_out) *abbreviation_out = abbreviation;
        if (const auto offset = abbreviated_offset(*named, info, abbreviation)) return *offset;
    } else if (abbreviation_out) {
        *abbreviation_out = named                  ? info.abbrev
                            : info.abbrev == "DST" ? summer->abbreviation
                                                   : abbreviation;
    }
    return static_cast<std::int32_t>(info.offset.count());
}

std::int64_t Zone::to_local(std::int64_t utc) const {
    return utc + offset_at(utc) * kMicrosPerSecond;
}

std::int64_t Zone::to_utc(std::int64_t local) const {
    if (!named && !summer) return local - fixed_seconds * kMicrosPerSecond;
    const date::local_info info = period_at<date::local_seconds>(*this, local);
    // A skipped local time uses the offset before the transition. An ambiguous one uses the later offset, after
    // daylight saving time has ended.
    const date::sys_info& used =
        info.result == date::local_info::ambiguous ? info.second : info.first;
    const std::int64_t utc = local - used.offset.count() * kMicrosPerSecond;
    return named && !abbreviation.empty() ? local - offset_at(utc) * kMicrosPerSecond : utc;
}

Zone session_zone(const FormatSettings& settings) {
    if (!settings.time_zone) {
        if (std::optional<Zone> zone = posix_zone(settings.time_zone_name)) return std::move(*zone);
    }
    Zone zone;
    zone.named = settings.time_zone;
    zone.fixed_seconds = settings.fixed_offset_seconds;
    if (!zone.named) zone.abbreviation = settings.time_zone_name;
    return zone;
}

bool Zone::is_fixed() const {
    if (!named) return !summer;
    constexpr int kLongAgo = -9000, kFarAhead = 9000;
    date::sys_info info = named->get_info(date::sys_seconds());
    auto year_of = [](date::sys_seconds moment) {
        return static_cast<int>(date::year_month_day(date::floor<date::days>(moment)).year());
    };
    return year_of(info.begin) < kLongAgo && year_of(info.end) > kFarAhead;
}

std::optional<std::int32_t> abbreviation_offset(std::string_view lower, AbbreviationSet set) {
    const Abbreviation* found = find_abbreviation(lower, set);
    if (!found || !found->zone.empty()) return std::nullopt;
    return found->seconds;
}

std::optional<Zone> abbreviated_zone(std::string_view lower, AbbreviationSet set) {
    const Abbreviation* found = find_abbreviation(lower, set);
    if (!found || found->zone.empty()) return std::nullopt;
    auto named = zones_by_name().find(with_ascii_lower(found->zone));
    if (named == zones_by_name().end()) return std::nullopt;
    Zone zone;
    zone.named = named->second;
    for (char c : lower) zone.abbreviation += static_cast<char>(c & ~0x20);
    return zone;
}

std::optional<Zone> find_zone(std::string_view name, AbbreviationSet set) {
    std::string lower = with_ascii_lower(trim_spaces(name));
    if (auto offset = abbreviation_offset(lower, set))
        return Zone{.fixed_seconds = *offset, .abbreviation = with_ascii_upper(name)};
    if (auto zone = abbreviated_zone(lower, set)) return zone;
    auto found = zones_by_name().find(lower);
    if (found != zones_by_name().end()) return Zone{.named = found->second};
    return posix_zone(name);
}

std::optional<Zone> find_setting_zone(std::string& name) {
    if (auto found = zones_by_name().find(with_ascii_lower(name)); found != zones_by_name().end()) {
        name = found->second->name();
        return Zone{.named = found->second};
    }
    for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    return posix_zone(name);
}

std::string offset_zone_name(std::int32_t seconds_east) {
    const std::int32_t seconds = std::abs(seconds_east);
    std::string size = fmt::format("{:02}", seconds / 3600);
    if (seconds % 3600) size += fmt::format(":{:02}", seconds / 60 % 60);
    if (seconds % 60) size += fmt::format(":{:02}", seconds % 60);
    const bool is_west = seconds_east < 0;
    return fmt::format("<{}{}>{}{}", is_west ? '-' : '+', size, is_west ? '+' : '-', size);
}

std::vector<ZoneOffsetInfo> zones_at(std::int64_t utc) {
    std::vector<ZoneOffsetInfo> zones;
    const auto moment = rule_time<date::sys_seconds>(utc);
    for (const date::time_zone& zone : date::get_tzdb().zones) {
        const date::sys_info info = zone.get_info(moment);
        zones.push_back({std::string(zone.name()), info.abbrev,
                         static_cast<std::int32_t>(info.offset.count()), info.save.count() != 0});
    }
    return zones;
}

std::vector<ZoneOffsetInfo> abbreviations_at(std::int64_t utc, AbbreviationSet set) {
    std::vector<ZoneOffsetInfo> all;
    for (const Abbreviation& known : kAbbreviations) {
        if (find_abbreviation(known.name, set) != &known) continue;
        ZoneOffsetInfo& zone = all.emplace_back();
        zone.abbreviation = with_ascii_upper(known.name);
        zone.seconds = known.seconds;
        zone.is_daylight_saving = std::ranges::binary_search(kDstAbbreviations, known.name);
        if (known.zone.empty()) continue;
        if (const std::optional<Zone> named = abbreviated_zone(known.name, set))
            zone.seconds = named->offset_at(utc);
    }
    for (const auto& [region, entry] : kRegionalAbbreviations)
        if (region == set) all.push_back({{}, with_ascii_upper(entry.name), entry.seconds});
    return all;
}

Error unknown_zone(std::string_view name) {
    return error(SqlState::kInvalidParameterValue, "time zone \"{}\" not recognized", name);
}

}  // namespace aerolith

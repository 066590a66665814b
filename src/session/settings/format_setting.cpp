#include "session/settings/setting_values.h"
#include "session/settings/settings.h"
#include "types/datetime/calendar.h"
#include "types/datetime/interval.h"
#include "types/datetime/zone.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Status apply_abbreviations(const SettingSpec& spec, std::string_view value,
                           FormatSettings& format) {
    if (value == "Australia")
        format.abbreviations = AbbreviationSet::kAustralia;
    else if (value == "India")
        format.abbreviations = AbbreviationSet::kIndia;
    else if (same_setting_word(value, "Default"))
        format.abbreviations = AbbreviationSet::kDefault;
    else
        return invalid_setting(spec, value).hint("Available values: Default, Australia, India.");
    return {};
}

Status apply_date_style(const SettingSpec& spec, std::string_view value, FormatSettings& format) {
    std::string word, text = with_ascii_lower(value) + ",";
    bool ordered = false, german = false;
    for (char c : text) {
        if (c != ',' && c != ' ') {
            word += c;
            continue;
        }
        if (word.empty()) continue;
        if (word == "iso")
            format.date_style = DateStyle::kIso;
        else if (word == "sql")
            format.date_style = DateStyle::kSql;
        else if (word.starts_with("postgres"))
            format.date_style = DateStyle::kPostgres;
        else if (word == "german")
            format.date_style = DateStyle::kGerman, german = true;
        else if (word == "mdy" || word == "us" || word == "noneuro" || word == "noneuropean")
            format.date_order = DateOrder::kMdy;
        else if (word == "dmy" || word == "euro" || word == "european")
            format.date_order = DateOrder::kDmy;
        else if (word == "ymd")
            format.date_order = DateOrder::kYmd;
        else if (word != "default")
            return invalid_setting(spec, value);
        for (std::string_view order :
             {"mdy", "us", "noneuro", "noneuropean", "dmy", "euro", "european", "ymd"})
            ordered = ordered || word == order;
        word.clear();
    }
    if (german && !ordered) format.date_order = DateOrder::kDmy;
    return {};
}

/// Parses SET TIME ZONE 5.5 or INTERVAL '05:30' into seconds. Returns nullopt for any other form.
Result<std::optional<std::int32_t>> zone_offset(const SettingSpec& spec, const std::string& value) {
    constexpr std::string_view kInterval = "interval '";
    std::int64_t seconds = 0;
    if (with_ascii_lower(value).starts_with(kInterval) && value.ends_with('\'')) {
        const std::string text =
            value.substr(kInterval.size(), value.size() - kInterval.size() - 1);
        const Interval interval = TRY(parse_interval(text, -1, FormatSettings()));
        if (interval.months || interval.days)
            return invalid_setting(spec, value)
                .detail(fmt::format("Cannot specify {} in time zone interval.",
                                    interval.months ? "months" : "days"));
        seconds = interval.microseconds / kMicrosPerSecond;
    } else {
        char* end = nullptr;
        const double hours = std::strtod(value.c_str(), &end);
        if (end == value.c_str() || *end != '\0') return std::optional<std::int32_t>();
        seconds = static_cast<std::int64_t>(std::clamp(hours, -1e6, 1e6) * 3600);
    }
    if (std::abs(seconds) >= 168 * 3600)
        return invalid_setting(spec, value).detail("UTC timezone offset is out of range.");
    return std::optional(static_cast<std::int32_t>(seconds));
}

Status apply_time_zone(const SettingSpec& spec, std::string_view value, FormatSettings& format) {
    std::string name(value);
    std::optional<Zone> zone;
    if (const auto offset = TRY(zone_offset(spec, name))) {
        name = offset_zone_name(*offset);
        zone.emplace().fixed_seconds = *offset;
    } else {
        zone = find_setting_zone(name);
    }
    if (!zone) return invalid_setting(spec, value);
    format.time_zone = zone->named;
    format.fixed_offset_seconds = zone->fixed_seconds;
    format.time_zone_name = name;
    return {};
}

}  // namespace

std::string date_style_text(const FormatSettings& format) {
    static constexpr std::string_view kStyles[] = {"ISO", "SQL", "Postgres", "German"};
    static constexpr std::string_view kOrders[] = {"MDY", "DMY", "YMD"};
    return fmt::format("{}, {}", kStyles[static_cast<int>(format.date_style)],
                       kOrders[static_cast<int>(format.date_order)]);
}

Status apply_format_setting(const SettingSpec& spec, std::string_view value,
                            FormatSettings& format) {
    if (spec.name == "DateStyle") return apply_date_style(spec, value, format);
    if (spec.name == "TimeZone") return apply_time_zone(spec, value, format);
    if (spec.name == "timezone_abbreviations") return apply_abbreviations(spec, value, format);
    if (spec.name == "extra_float_digits")
        format.extra_float_digits = std::stoi(std::string(value));
    if (spec.name == "lc_monetary") format.currency_symbol = value.starts_with("en_US") ? '$' : ' ';
    if (spec.name == "array_nulls") format.array_nulls = value == "on";
    if (spec.name == "quote_all_identifiers") format.quotes_all_names = value == "on";
    if (spec.name == "xmloption") format.xml_is_document = value == "document";
    if (spec.name == "xmlbinary") format.xml_binary_is_hex = value == "hex";
    if (spec.name == "bytea_output")
        format.bytea_output = value == "hex" ? ByteaOutput::kHex : ByteaOutput::kEscape;
    if (spec.name == "IntervalStyle") {
        format.interval_style = value == "postgres"           ? IntervalStyle::kPostgres
                                : value == "postgres_verbose" ? IntervalStyle::kPostgresVerbose
                                : value == "sql_standard"     ? IntervalStyle::kSqlStandard
                                                              : IntervalStyle::kIso8601;
    }
    return {};
}

}  // namespace aerolith

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// The patterns that can appear in a to_char, to_date or to_timestamp template.
enum class TemplateField : std::uint8_t {
    kMeridian,
    kMeridianDots,
    kEra,
    kEraDots,
    kCentury,
    kDayName,
    kDayShort,
    kDayOfYear,
    kDay,
    kDayOfWeek,
    kFraction,
    kFixed,
    kHour24,
    kHour12,
    kIsoDayOfYear,
    kIsoDayOfWeek,
    kIsoWeek,
    kIsoYear4,
    kIsoYear3,
    kIsoYear2,
    kIsoYear1,
    kJulian,
    kMinute,
    kMonth,
    kMonthName,
    kMonthShort,
    kMillisecond,
    kOffset,
    kQuarter,
    kRoman,
    kSecondsOfDay,
    kSecond,
    kZoneHours,
    kZoneMinutes,
    kZone,
    kMicrosecond,
    kWeek,
    kWeekOfMonth,
    kYearComma,
    kYear4,
    kYear3,
    kYear2,
    kYear1,
};

/// One element of a parsed date/time template: a field or a literal character.
struct TemplatePart {
    bool is_field = false;
    TemplateField field = TemplateField::kDay;
    std::string_view name;  // the pattern as written, for error messages
    int width = 0;  // digit count of a numeric field or of an FF1-FF6 fraction
    bool is_number = false;
    enum class Case : std::uint8_t { kUpper, kCapital, kLower } letters = Case::kUpper;
    bool fill = false;  // has the FM prefix, which suppresses padding
    char ordinal = 0;  // ordinal suffix: 'T' for TH, 't' for th, 0 for none
    bool translated = false;  // has the TM prefix (localized names)
    std::string text;  // the literal character, if not a field
    bool quoted = false;
};

/// Splits a template into fields and literal characters. TemplatePart::name points into `text`.
std::vector<TemplatePart> parse_date_template(std::string_view text);

}  // namespace aerolith

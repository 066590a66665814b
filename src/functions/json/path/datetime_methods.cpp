#include "functions/format/template_reader.h"
#include "functions/json/path/evaluator.h"
#include "functions/json/path/method_families.h"
#include "types/datetime/calendar.h"
#include "types/datetime/zone.h"
#include "types/numeric/numeric.h"
#include "types/type_info.h"

namespace aerolith {

namespace {

using Path = PathEvaluator;

/// A parsed .datetime() template. The kinds of fields that it contains determine the result type.
struct DateTimeTemplate {
    std::vector<TemplatePart> parts;
    bool is_dated = false, is_timed = false, is_zoned = false;
    int digits = -1;  // fractional digits of the seconds
};

Result<DateTimeTemplate> parse_template(std::string_view text) {
    using enum TemplateField;
    DateTimeTemplate result{.parts = parse_date_template(text)};
    for (const TemplatePart& part : result.parts) {
        if (!part.is_field) {
            constexpr std::string_view kSeparators = "-./,':; ";
            if (part.quoted || kSeparators.find(part.text) != kSeparators.npos) continue;
            return error(SqlState::kInvalidDatetimeFormat,
                         "invalid datetime format separator: \"{}\"", part.text);
        }
        switch (part.field) {
            case kFixed:
                break;
            case kMeridian:
            case kMeridianDots:
            case kHour12:
            case kHour24:
            case kMinute:
            case kSecond:
            case kMillisecond:
            case kMicrosecond:
            case kSecondsOfDay:
                result.is_timed = true;
                break;
            case kFraction:
                result.is_timed = true;
                result.digits = part.width;
                break;
            case kZoneHours:
            case kZoneMinutes:
                result.is_zoned = true;
                break;
            case kZone:
            case kOffset:
                return error(SqlState::kFeatureNotSupported,
                             "formatting field \"{}\" is only supported in to_char", part.name);
            default:
                result.is_dated = true;
        }
    }
    return result;
}

Result<PathDateTime> read_moment(std::string_view text, const DateTimeTemplate& format,
                                 AbbreviationSet set = AbbreviationSet::kDefault) {
    auto invalid = [](std::string_view message) {
        return Error(SqlState::kInvalidDatetimeFormat, std::string(message));
    };
    TemplateDateTime read = TRY(read_by_template(text, format.parts, set, true));
    DayAndTime placed = TRY(resolve_datetime(read, text));
    if (format.is_zoned && !format.is_timed)
        return invalid("datetime format is zoned but not timed");
    std::int64_t time = round_to_precision(placed.time, format.digits);
    auto offset = static_cast<std::int32_t>(read.zone_hours * 60 + read.zone_minutes) * 60;
    if (read.zone_negative) offset = -offset;
    if (!format.is_dated) {
        if (!format.is_timed) return invalid("datetime format is not dated and not timed");
        if (format.is_zoned) return PathDateTime{type_oid::kTimetz, time, offset};
        return PathDateTime{type_oid::kTime, time};
    }
    if (!format.is_timed) {
        if (!is_valid_date(placed.days))
            return error(SqlState::kDatetimeFieldOverflow, "date out of range: \"{}\"", text);
        return PathDateTime{type_oid::kDate, placed.days};
    }
    std::int64_t moment =
        placed.days * kMicrosPerDay + time - std::int64_t{offset} * kMicrosPerSecond;
    Oid type = format.is_zoned ? type_oid::kTimestamptz : type_oid::kTimestamp;
    if (!is_valid_timestamp(moment))
        return error(SqlState::kDatetimeFieldOverflow, "{} out of range", datetime_type_name(type));
    return PathDateTime{type, moment, offset};
}

/// Returns the ISO 8601 templates, with a space or a "T" between date and time, in the order in which they are tried.
const std::vector<DateTimeTemplate>& iso_templates() {
    // Static, because the parsed templates point into these strings.
    static std::vector<std::string> texts{"yyyy-mm-dd"};
    static const std::vector<DateTimeTemplate> templates = [] {
        constexpr std::string_view kTimes[] = {"HH24:MI:SS.US", "HH24:MI:SS"};
        constexpr std::string_view kZones[] = {"TZH:TZM", "TZH"};
        for (std::string_view date : {"", "yyyy-mm-dd ", "yyyy-mm-dd\"T\""}) {
            for (std::string_view time : kTimes)
                for (std::string_view zone : kZones)
                    texts.push_back(fmt::format("{}{}{}", date, time, zone));
            for (std::string_view time : kTimes) texts.push_back(fmt::format("{}{}", date, time));
        }
        std::vector<DateTimeTemplate> parsed;
        parsed.reserve(texts.size());
        for (const std::string& text : texts) parsed.push_back(parse_template(text).value());
        return parsed;
    }();
    return templates;
}

std::optional<PathDateTime> read_iso(std::string_view text) {
    for (const DateTimeTemplate& format : iso_templates()) {
        Result<PathDateTime> moment = read_moment(text, format);
        if (moment.ok()) return *moment;
    }
    return std::nullopt;
}

/// Like read_iso(), but also accepts a time zone abbreviation, as in 12:00:00Z.
std::optional<PathDateTime> read_with_abbreviation(std::string_view text, AbbreviationSet set) {
    const std::size_t end = text.find_last_of("0123456789 ") + 1;
    std::string name(text.substr(end));
    for (char& letter : name) letter |= 0x20;
    const std::optional<std::int32_t> offset = abbreviation_offset(name, set);
    if (!offset) return read_iso(text);
    const int minutes = std::abs(*offset) / 60;
    return read_iso(fmt::format("{}{}{:02}:{:02}", text.substr(0, end), *offset < 0 ? '-' : '+',
                                minutes / 60, minutes % 60));
}

Error bad_argument(std::string message) {
    return Error(SqlState::kInvalidArgumentForSqlJsonDatetimeFunction, std::move(message));
}

PathOutcome not_recognized(Path& path, const PathStep& step, std::string_view text) {
    Error failure =
        bad_argument(fmt::format("{} format is not recognized: \"{}\"", step.method->name, text));
    if (step.method->name == "datetime")
        failure = std::move(failure).hint(
            "Use a datetime template argument to specify the input data format.");
    return path.report_error(std::move(failure));
}

PathOutcome wants_string(Path& path, const PathStep& step) {
    return path.report_error(bad_argument(fmt::format(
        "jsonpath item method .{}() can only be applied to a string", step.method->name)));
}

PathOutcome datetime(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    if (!item.is(JsonKind::kString)) return wants_string(path, step);
    std::string_view text = item.json().text();
    if (!step.left) {
        auto moment = read_with_abbreviation(text, path.context().format().abbreviations);
        return moment ? path.continue_after(step, *moment, found)
                      : not_recognized(path, step, text);
    }
    // An invalid template fails for every document, so the error is never suppressed.
    Result<DateTimeTemplate> format = parse_template(path.step(step.left).text);
    if (!format.ok()) return path.fail(format.take_error());
    Result<PathDateTime> moment = read_moment(text, *format, path.context().format().abbreviations);
    if (!moment.ok()) return path.report_error(moment.take_error());
    return path.continue_after(step, *moment, found);
}

Error needs_zones(const PathDateTime& moment, Oid target) {
    return error(SqlState::kFeatureNotSupported,
                 "cannot convert value from {} to {} without time zone usage",
                 datetime_type_name(moment.type), datetime_type_name(target))
        .hint("Use *_tz() function for time zone support.");
}

/// Converts `moment` to `target`. Returns nullopt if the value lacks the fields that `target` needs.
Result<std::optional<PathDateTime>> convert(const PathDateTime& moment, Oid target,
                                            const FormatSettings* zones) {
    using Maybe = std::optional<PathDateTime>;
    if (moment.type == target) return Maybe(moment);
    bool is_time = moment.type == type_oid::kTime || moment.type == type_oid::kTimetz;
    bool to_time = target == type_oid::kTime || target == type_oid::kTimetz;
    if ((is_time && !to_time) || (to_time && moment.type == type_oid::kDate)) return Maybe();
    if (target == type_oid::kTimetz && moment.type == type_oid::kTimestamp) return Maybe();
    if (target == type_oid::kTimestamptz || moment.type == type_oid::kTime)
        return Maybe(TRY(zoned(moment, target, zones)));
    PathDateTime local = moment;
    if (moment.type == type_oid::kTimestamptz) {
        if (!zones) return needs_zones(moment, target);
        local.zone = session_zone(*zones).offset_at(moment.value);
        local.value += local.zone * kMicrosPerSecond;
    } else if (moment.type == type_oid::kTimetz && !zones) {
        return needs_zones(moment, target);
    }
    std::int64_t days = is_time ? 0 : floor_div(local.value, kMicrosPerDay);
    std::int64_t time = is_time ? local.value : local.value - days * kMicrosPerDay;
    if (target == type_oid::kDate) return Maybe({target, days});
    if (target == type_oid::kTime) return Maybe({target, time});
    if (target == type_oid::kTimetz) return Maybe({target, time, local.zone});
    return Maybe(
        {target, moment.type == type_oid::kDate ? moment.value * kMicrosPerDay : local.value});
}

template <Oid target>
PathOutcome as_type(Path& path, const PathStep& step, const PathItem& item, PathSequence* found) {
    if (!item.is(JsonKind::kString)) return wants_string(path, step);
    std::string_view text = item.json().text();
    auto moment = read_with_abbreviation(text, path.context().format().abbreviations);
    if (!moment) return not_recognized(path, step, text);
    auto converted = convert(*moment, target, path.zones());
    if (!converted.ok()) return path.fail(converted.take_error());
    if (!*converted) return not_recognized(path, step, text);
    PathDateTime result = **converted;
    if (step.left) {
        auto precision = numeric_to_int64(parse_numeric(path.step(step.left).text).value());
        if (!precision || *precision != static_cast<std::int32_t>(*precision)) {
            return path.report_error(bad_argument(
                fmt::format("time precision of jsonpath item method .{}() is out of range for type "
                            "integer",
                            step.method->name)));
        }
        constexpr std::int64_t kMaxDigits = 6;
        if (*precision > kMaxDigits)
            path.context().notice(
                {.severity = Severity::kWarning,
                 .state = SqlState::kInvalidParameterValue,
                 .message = fmt::format(
                     "{}({}){} precision reduced to maximum allowed, {}",
                     target == type_oid::kTime || target == type_oid::kTimetz ? "TIME"
                                                                              : "TIMESTAMP",
                     *precision,
                     target == type_oid::kTimetz || target == type_oid::kTimestamptz
                         ? " WITH TIME ZONE"
                         : "",
                     kMaxDigits)});
        result.value = round_to_precision(
            result.value, static_cast<std::int32_t>(std::min(*precision, kMaxDigits)));
    }
    return path.continue_after(step, result, found);
}

constexpr PathMethod kDateTimeMethods[] = {
    {"datetime", true, datetime},
    {"date", true, as_type<type_oid::kDate>},
    {"time", true, as_type<type_oid::kTime>},
    {"time_tz", true, as_type<type_oid::kTimetz>},
    {"timestamp", true, as_type<type_oid::kTimestamp>},
    {"timestamp_tz", true, as_type<type_oid::kTimestamptz>},
};

}  // namespace

std::span<const PathMethod> path_datetime_methods() {
    return kDateTimeMethods;
}

}  // namespace aerolith

// JSON has no dates, so these operators take and return ISO 8601 strings.
#include "functions/datetime/fields.h"
#include "functions/json/pipelines/operators.h"
#include "types/datetime/datetime_text.h"

namespace aerolith::pipelines {
namespace {

constexpr std::string_view kIsoDateFormat = "%Y-%m-%dT%H:%M:%S.%LZ";

/// Returns the part that a specifier of $dateToString stands for and its digits, which are 0 for an unknown specifier.
std::pair<std::int64_t, int> date_part(const TimestampFields& time, char specifier) {
    const std::int64_t day = time.days - days_from_civil(time.date.year, 1, 1);
    const int weekday = day_of_week(time.days);
    const std::tuple<char, std::int64_t, int> parts[] = {
        {'Y', time.date.year, 4},
        {'m', time.date.month, 2},
        {'d', time.date.day, 2},
        {'H', time.time_of_day / kMicrosPerHour, 2},
        {'M', time.time_of_day / kMicrosPerMinute % 60, 2},
        {'S', time.time_of_day / kMicrosPerSecond % 60, 2},
        {'L', time.time_of_day / 1000 % 1000, 3},
        {'j', day + 1, 3},
        {'w', weekday + 1, 1},
        {'u', (weekday + 6) % 7 + 1, 1},
        {'U', (day + 7 - weekday) / 7, 2},
        {'V', specifier == 'V' ? iso_week(time.days).week : 0, 2}};
    for (const auto& [letter, value, digits] : parts)
        if (letter == specifier) return {value, digits};
    return {};
}

Result<std::string> format_date(const TimestampFields& time, std::string_view format) {
    std::string text;
    WorkCounter work;
    for (std::size_t at = 0; at < format.size(); ++at, work.add()) {
        if (format[at] != '%' || format.substr(++at).starts_with('%')) {
            text += format[at];
            continue;
        }
        const std::string_view specifier = format.substr(at, at < format.size() && format[at] > 0);
        const auto [value, digits] = date_part(time, specifier.empty() ? '%' : specifier[0]);
        if (digits == 0)
            return not_supported(fmt::format("format specifier %{} of $dateToString", specifier));
        fmt::format_to(std::back_inserter(text), "{:0{}}", value, digits);
    }
    return text;
}

/// Returns `date` in the time zone that the second operand names, or nullopt if either is null.
Result<std::optional<TimestampFields>> local_date(OperatorCall& call, DocumentField date) {
    if (is_nullish(date)) return std::nullopt;
    const std::int64_t utc = TRY(call.date(*date)) * 1000 - kUnixEpochMicros;
    if (!call.has(1)) return split_timestamp(utc);
    const DocumentField operand = TRY(call.nullable(1, JsonKind::kString));
    if (!operand) return std::nullopt;
    std::string name(operand->text().substr(0, 100));
    if (name.starts_with('+') || name.starts_with('-')) {
        // find_setting_zone() would read an offset as west of UTC.
        const ParsedDateTime parsed = TRY(parse_datetime("00:00" + name, "time", {}));
        if (parsed.offset) return split_timestamp(utc + *parsed.offset * kMicrosPerSecond);
    }
    const std::optional<Zone> zone = find_setting_zone(name);
    if (!zone || !zone->named) return unknown_zone(operand->text());
    return split_timestamp(zone->to_local(utc));
}

template <char specifier>
FieldResult extract_date_part(OperatorCall& call) {
    const auto time = TRY(local_date(call, TRY(call.value(0))));
    return time ? call.values().integer(date_part(*time, specifier).first) : null_value();
}

FieldResult date_to_string(OperatorCall& call) {
    const DocumentField date = TRY(call.value(0));
    const DocumentField format = TRY(call.nullable(2, JsonKind::kString));
    if (is_nullish(date) && call.has(3)) return call.value(3);
    const auto time = TRY(local_date(call, date));
    if (!time || (call.has(2) && !format)) return null_value();
    const bool is_utc = !call.has(1) || TRY(call.value(1))->text() == "UTC";
    const std::string_view usual = kIsoDateFormat.substr(0, kIsoDateFormat.size() - !is_utc);
    return call.values().string(TRY(format_date(*time, format ? format->text() : usual)));
}

FieldResult convert_to_date(OperatorCall& call) {
    const DocumentField value = TRY(call.value(0));
    if (is_nullish(value)) return null_value();
    return call.date_value(value->kind() == JsonKind::kNumber
                               ? Number::of(*value).real
                               : static_cast<double>(TRY(call.date(*value))));
}

constexpr OperatorDefinition kDateOperators[] = {
    {"$year", extract_date_part<'Y'>, 1, 1, {"date", "timezone"}},
    {"$month", extract_date_part<'m'>, 1, 1, {"date", "timezone"}},
    {"$dayOfMonth", extract_date_part<'d'>, 1, 1, {"date", "timezone"}},
    {"$hour", extract_date_part<'H'>, 1, 1, {"date", "timezone"}},
    {"$minute", extract_date_part<'M'>, 1, 1, {"date", "timezone"}},
    {"$second", extract_date_part<'S'>, 1, 1, {"date", "timezone"}},
    {"$millisecond", extract_date_part<'L'>, 1, 1, {"date", "timezone"}},
    {"$dayOfYear", extract_date_part<'j'>, 1, 1, {"date", "timezone"}},
    {"$dayOfWeek", extract_date_part<'w'>, 1, 1, {"date", "timezone"}},
    {"$week", extract_date_part<'U'>, 1, 1, {"date", "timezone"}},
    {"$isoWeek", extract_date_part<'V'>, 1, 1, {"date", "timezone"}},
    {"$dateToString", date_to_string, 1, 0, {"date", "timezone", "format", "onNull"}},
    {"$toDate", convert_to_date},
};

}  // namespace

Result<std::int64_t> OperatorCall::date(JsonbView value) const {
    static const FormatSettings kInUtc;
    // SQL's input also has ambiguous forms, and words such as "today".
    const std::string_view text = value.kind() == JsonKind::kString ? value.text() : "";
    if (text.size() >= 10 && text[4] == '-' && text[7] == '-')
        if (const auto parsed = parse_datetime(text, "timestamp", kInUtc);
            parsed.ok() && parsed->has_date)
            return floor_div(parsed->utc(kInUtc) + kUnixEpochMicros, 1000);
    return needs("a date in an ISO 8601 string, such as \"2021-01-03T04:05:06Z\"");
}

FieldResult OperatorCall::date_value(double milliseconds) {
    const auto text =
        iso_date_text(static_cast<std::int64_t>(std::clamp(milliseconds, -1e18, 1e18)));
    if (!text) return needs("a date in the years 1 to 9999");
    return values().string(*text);
}

std::optional<std::string> iso_date_text(std::int64_t milliseconds) {
    const std::int64_t days = floor_div(milliseconds, kMicrosPerDay / 1000) - kUnixEpochDays;
    if (days < days_from_civil(1, 1, 1) || days >= days_from_civil(10000, 1, 1))
        return std::nullopt;
    return format_date(split_timestamp(milliseconds * 1000 - kUnixEpochMicros), kIsoDateFormat)
        .value();
}

std::span<const OperatorDefinition> date_operators() {
    return kDateOperators;
}

}  // namespace aerolith::pipelines

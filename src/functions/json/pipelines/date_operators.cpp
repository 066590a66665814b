// JSON has no dates, so these operators take and return ISO 8601 strings. All results are in UTC.
#include <chrono>

#include "functions/json/pipelines/operators.h"

namespace aerolith::pipelines {
namespace {

namespace chrono = std::chrono;

constexpr std::string_view kIsoDateFormat = "%Y-%m-%dT%H:%M:%S.%LZ";
/// The first millisecond of the year 0, and that of the year 10000.
constexpr std::int64_t kMinDate = -62'167'219'200'000, kEndOfDates = 253'402'300'800'000;

/// Parses YYYY-MM-DD[THH:MM[:SS[.fraction]][Z|+HH:MM]], and returns milliseconds since 1970.
std::optional<std::int64_t> parse_iso_date(std::string_view text) {
    bool is_valid = true;
    const auto take = [&](std::string_view any_of) {
        const char next = text.empty() || any_of.find(text[0]) == any_of.npos ? '\0' : text[0];
        text.remove_prefix(next != '\0');
        return next;
    };
    const auto number = [&](std::string_view separator, int digits, int maximum) {
        is_valid &= separator.empty() || take(separator);
        int value = 0;
        while (digits-- > 0) {
            const char digit = take("0123456789");
            is_valid &= digit != '\0';
            value = value * 10 + (digit & 15);
        }
        is_valid &= value <= maximum;
        return value;
    };
    const int year = number("", 4, 9999), month = number("-", 2, 12), day = number("-", 2, 31);
    const chrono::year_month_day date = chrono::year(year) / month / day;
    std::int64_t minutes = 0, milliseconds = 0;
    if (!text.empty()) {
        minutes = number("T ", 2, 23) * 60;
        minutes += number(":", 2, 59);
        if (take(":")) milliseconds = number("", 2, 59) * 1000;
        if (take("."))
            for (int weight = 100; const char digit = take("0123456789"); weight /= 10)
                milliseconds += (digit - '0') * weight;
        if (const char sign = take("Z+-"); sign == '+' || sign == '-') {
            int offset = number("", 2, 23) * 60;
            if (take(":") || !text.empty()) offset += number("", 2, 59);
            minutes += sign == '+' ? -offset : offset;
        }
    }
    if (!is_valid || !text.empty() || !date.ok()) return std::nullopt;
    const std::int64_t days = chrono::sys_days(date).time_since_epoch().count();
    return (days * 24 * 60 + minutes) * 60'000 + milliseconds;
}

struct DatePart {
    std::int64_t value;
    int digits;
};

/// Returns the part that a specifier of $dateToString stands for, or nullopt for an unknown specifier.
std::optional<DatePart> date_part(std::int64_t milliseconds, char specifier) {
    const chrono::milliseconds time(milliseconds);
    const chrono::sys_days day(chrono::floor<chrono::days>(time));
    const chrono::year_month_day date(day);
    const std::int64_t of_day = (time - day.time_since_epoch()).count();
    const std::pair<char, DatePart> parts[] = {
        {'Y', {static_cast<int>(date.year()), 4}},
        {'m', {static_cast<unsigned>(date.month()), 2}},
        {'d', {static_cast<unsigned>(date.day()), 2}},
        {'H', {of_day / 3'600'000, 2}},
        {'M', {of_day / 60'000 % 60, 2}},
        {'S', {of_day / 1000 % 60, 2}},
        {'L', {of_day % 1000, 3}},
        {'j', {(day - chrono::sys_days(date.year() / 1 / 1)).count() + 1, 3}},
        {'w', {chrono::weekday(day).c_encoding() + 1, 1}},
        {'u', {chrono::weekday(day).iso_encoding(), 1}}};
    for (const auto& [letter, part] : parts)
        if (letter == specifier) return part;
    return std::nullopt;
}

Result<std::string> format_date(std::int64_t milliseconds, std::string_view format) {
    std::string text;
    WorkCounter work;
    for (std::size_t at = 0; at < format.size(); ++at, work.add()) {
        if (format[at] != '%' || format.substr(++at).starts_with('%')) {
            text += format[at];
            continue;
        }
        const std::string_view specifier = format.substr(at, at < format.size() && format[at] > 0);
        const auto part = specifier.empty() ? std::nullopt : date_part(milliseconds, specifier[0]);
        if (!part)
            return not_supported(fmt::format("format specifier %{} of $dateToString", specifier));
        fmt::format_to(std::back_inserter(text), "{:0{}}", part->value, part->digits);
    }
    return text;
}

Result<std::int64_t> date_of(const OperatorCall& call, JsonbView value) {
    const std::optional<std::int64_t> time =
        value.kind() == JsonKind::kString ? parse_iso_date(value.text()) : std::nullopt;
    if (time) return *time;
    return call.needs("a date in an ISO 8601 string, such as \"2021-01-03T04:05:06Z\"");
}

template <char specifier>
FieldResult extract_date_part(OperatorCall& call) {
    const DocumentField date = TRY(call.value(0));
    if (is_nullish(date)) return null_value();
    return call.values().integer(date_part(TRY(date_of(call, *date)), specifier)->value);
}

FieldResult date_to_string(OperatorCall& call) {
    const DocumentField date = TRY(call.value(0));
    const DocumentField format = TRY(call.nullable(1, JsonKind::kString));
    if (is_nullish(date) && call.has(2)) return call.value(2);
    if (is_nullish(date) || (call.has(1) && !format)) return null_value();
    const std::int64_t time = TRY(date_of(call, *date));
    return call.values().string(TRY(format_date(time, format ? format->text() : kIsoDateFormat)));
}

FieldResult convert_to_date(OperatorCall& call) {
    const DocumentField value = TRY(call.value(0));
    if (is_nullish(value)) return null_value();
    const std::optional<std::int64_t> number = truncated_document_number(*value);
    const std::optional<std::string> text =
        iso_date_text(number ? *number : TRY(date_of(call, *value)));
    if (!text) return call.needs("a date in the years 0 to 9999");
    return call.values().string(*text);
}

constexpr OperatorDefinition kDateOperators[] = {
    {"$year", extract_date_part<'Y'>, 1, 1, {"date"}},
    {"$month", extract_date_part<'m'>, 1, 1, {"date"}},
    {"$dayOfMonth", extract_date_part<'d'>, 1, 1, {"date"}},
    {"$hour", extract_date_part<'H'>, 1, 1, {"date"}},
    {"$minute", extract_date_part<'M'>, 1, 1, {"date"}},
    {"$second", extract_date_part<'S'>, 1, 1, {"date"}},
    {"$millisecond", extract_date_part<'L'>, 1, 1, {"date"}},
    {"$dayOfYear", extract_date_part<'j'>, 1, 1, {"date"}},
    {"$dayOfWeek", extract_date_part<'w'>, 1, 1, {"date"}},
    {"$dateToString", date_to_string, 1, 0, {"date", "format", "onNull"}},
    {"$toDate", convert_to_date},
};

}  // namespace

std::optional<std::string> iso_date_text(std::int64_t milliseconds) {
    if (milliseconds < kMinDate || milliseconds >= kEndOfDates) return std::nullopt;
    return format_date(milliseconds, kIsoDateFormat).value();
}

std::span<const OperatorDefinition> date_operators() {
    return kDateOperators;
}

}  // namespace aerolith::pipelines

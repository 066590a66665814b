#include "jobs/cron_schedule.h"

#include <algorithm>
#include <charconv>
#include <chrono>

#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::int64_t kMinuteMicros = 60'000'000, kMinutesPerDay = std::int64_t{24} * 60;

/// Removes the text up to and including the first separator, and returns it without the separator.
std::string_view take_until(std::string_view& text, char separator) {
    const std::string_view front = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), front.size() + 1));
    return front;
}

bool take_char(std::string_view& text, char wanted) {
    if (!text.starts_with(wanted)) return false;
    text.remove_prefix(1);
    return true;
}

bool take_number(std::string_view& text, unsigned& number) {
    const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), number);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return problem == std::errc{};
}

/// Parses a list such as "*/15" or "1,4-6". Returns no values if it is malformed.
std::bitset<60> parse_cron_field(std::string_view text, unsigned min, unsigned max) {
    std::bitset<60> values;
    if (text.ends_with(',')) return {};
    while (!text.empty()) {
        std::string_view item = take_until(text, ',');
        unsigned first = min, last = max, step = 1;
        if (!take_char(item, '*')) {
            if (!take_number(item, first)) return {};
            if (!item.starts_with('/')) last = first;
            if (take_char(item, '-') && !take_number(item, last)) return {};
        }
        if (take_char(item, '/') && !take_number(item, step)) return {};
        if (!item.empty() || first < min || last > max || first > last || step == 0 || step > max)
            return {};
        for (unsigned value = first; value <= last; value += step) values.set(value);
    }
    return values;
}

/// Returns 0 unless the text is an interval from one second to ten years.
std::int64_t parse_period(std::string_view text) {
    constexpr __int128 kDayMicros = kMinutesPerDay * kMinuteMicros;
    std::string bytes;
    const Result<Datum> datum = type_info(type_oid::kInterval).parse(text, -1, {}, bytes);
    if (!datum.ok()) return 0;
    const auto interval = datum->as<Interval>();
    const __int128 micros =
        interval.microseconds + (interval.days + 30LL * interval.months) * kDayMicros;
    return micros >= 1'000'000 && micros <= 3660 * kDayMicros ? static_cast<std::int64_t>(micros)
                                                              : 0;
}

}  // namespace

std::optional<CronSchedule> CronSchedule::parse(std::string_view text) {
    constexpr std::string_view kEvery = "@every ";
    constexpr std::pair<std::string_view, std::string_view> kShorthands[] = {
        {"@hourly", "0 * * * *"},
        {"@daily", "0 0 * * *"},
        {"@weekly", "0 0 * * 0"},
        {"@monthly", "0 0 1 * *"},
        {"@yearly", "0 0 1 1 *"}};
    constexpr std::pair<unsigned, unsigned> kBounds[] = {
        {0, 59}, {0, 23}, {1, 31}, {1, 12}, {0, 7}};
    CronSchedule schedule;
    if (text.starts_with(kEvery)) {
        schedule.period_ = parse_period(text.substr(kEvery.size()));
        return schedule.period_ > 0 ? std::optional(schedule) : std::nullopt;
    }
    for (const auto& [shorthand, fields] : kShorthands)
        if (text == shorthand) text = fields;
    schedule.either_day_ = true;
    for (std::size_t i = 0; i < kFieldCount; ++i) {
        while (take_char(text, ' ')) continue;
        const std::string_view field = take_until(text, ' ');
        schedule.fields_[i] = parse_cron_field(field, kBounds[i].first, kBounds[i].second);
        if (schedule.fields_[i].none()) return std::nullopt;
        if ((i == kDay || i == kWeekday) && field.starts_with('*')) schedule.either_day_ = false;
    }
    if (schedule.fields_[kWeekday][7]) schedule.fields_[kWeekday].set(0);  // both are Sunday
    if (text.find_first_not_of(' ') != text.npos || !schedule.find_next(0)) return std::nullopt;
    return schedule;
}

bool CronSchedule::has_day(std::int64_t days_since_1970) const {
    const std::chrono::sys_days day{std::chrono::days(days_since_1970)};
    const std::chrono::year_month_day date(day);
    const bool by_date = fields_[kDay][static_cast<unsigned>(date.day())];
    const bool by_weekday = fields_[kWeekday][std::chrono::weekday(day).c_encoding()];
    return fields_[kMonth][static_cast<unsigned>(date.month())] &&
           (either_day_ ? by_date || by_weekday : by_date && by_weekday);
}

std::optional<std::int64_t> CronSchedule::find_next(std::int64_t time) const {
    // February 29 falls on a given weekday at least once in 40 years.
    constexpr std::int64_t kMaxDays = std::int64_t{41} * 366;
    if (period_ > 0) return time + period_;
    const std::int64_t first = time / kMinuteMicros + 1, today = first / kMinutesPerDay;
    for (std::int64_t day = today; day < today + kMaxDays; ++day) {
        if (!has_day(day)) continue;
        for (std::int64_t minute = day == today ? first % kMinutesPerDay : 0;
             minute < kMinutesPerDay; ++minute)
            if (fields_[kHour][static_cast<std::size_t>(minute / 60)] &&
                fields_[kMinute][static_cast<std::size_t>(minute % 60)])
                return (day * kMinutesPerDay + minute) * kMinuteMicros;
    }
    return std::nullopt;
}

}  // namespace aerolith

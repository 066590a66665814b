#include "jobs/cron_schedule.h"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <cctype>
#include <charconv>
#include <chrono>

#include "common/number_spelling.h"
#include "types/datetime/epoch.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::int64_t kSecondMicros = 1'000'000;
constexpr std::string_view kCrontabBlanks = " \t\n\r";

struct CrontabField {
    unsigned min, max;
    std::string_view names = {};  // three letters for each value from `min`
};

std::string_view take_crontab_word(std::string_view& text) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(kCrontabBlanks)));
    const std::string_view word = text.substr(0, text.find_first_of(kCrontabBlanks));
    text.remove_prefix(word.size());
    return word;
}

bool take_crontab_symbol(std::string_view& text, char symbol) {
    if (!text.starts_with(symbol)) return false;
    text.remove_prefix(1);
    return true;
}

/// Removes a number or a name. Returns nullopt if it is missing or outside the field's range.
std::optional<unsigned> take_crontab_value(std::string_view& text, const CrontabField& field) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, [](unsigned char c) {
                                    return std::isalnum(c) != 0;
                                }));
    text.remove_prefix(word.size());
    for (unsigned at = 0; at < field.names.size(); at += 3)
        if (boost::iequals(word, field.names.substr(at, 3))) return field.min + at / 3;
    const auto value = exact_number<unsigned>(word);
    if (!value || *value < field.min || *value > field.max) return std::nullopt;
    return value;
}

/// Parses a list such as "*/15" or "mon,4-6". Unless `is_strict`, a descending range is valid and empty.
std::optional<std::bitset<60>> parse_crontab_list(std::string_view text, const CrontabField& field,
                                                  bool is_strict) {
    std::bitset<60> values;
    do {
        std::optional<unsigned> first = field.min, last = field.max, step = 1;
        if (!take_crontab_symbol(text, '*')) {
            first = last = take_crontab_value(text, field);
            if (text.starts_with('/') && !is_strict) return std::nullopt;
            if (text.starts_with('/')) last = field.max;
            if (take_crontab_symbol(text, '-')) last = take_crontab_value(text, field);
        }
        if (take_crontab_symbol(text, '/')) step = take_crontab_value(text, {1, field.max});
        if (!first || !last || !step || (is_strict && *first > *last)) return std::nullopt;
        for (unsigned value = *first; value <= *last; value += *step) values.set(value);
    } while (take_crontab_symbol(text, ','));
    if (is_strict && !text.empty()) return std::nullopt;
    return values;
}

std::int64_t offset_seconds(const Zone& zone, std::int64_t time) {
    return zone.offset_at(time * 1'000'000 - kUnixMicrosAt2000);
}

/// Returns 0 unless the text is an interval from one second to ten years.
std::int64_t parse_every(std::string_view text) {
    constexpr __int128 kDayMicros = 86'400'000'000;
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

std::optional<CronSchedule> CronSchedule::parse(std::string_view text, Dialect dialect) {
    constexpr std::size_t kMaxLength = 999;
    constexpr std::pair<std::string_view, std::string_view> kShorthands[] = {
        {"@hourly", "0 * * * *"},  {"@daily", "0 0 * * *"},   {"@midnight", "0 0 * * *"},
        {"@weekly", "0 0 * * 0"},  {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"},
        {"@annually", "0 0 1 1 *"}};
    if (text.size() > kMaxLength) return std::nullopt;
    std::string_view rest = text;
    std::string_view first = take_crontab_word(rest);
    const bool is_strict = dialect == Dialect::kRowExpiry;
    for (const auto& [shorthand, fields] : kShorthands)
        if ((is_strict ? text : first) == shorthand) return parse_fields(fields, false);
    CronSchedule schedule;
    if (is_strict && first == "@every") {
        schedule.period_ = parse_every(rest);
        return schedule.period_ > 0 ? std::optional(schedule) : std::nullopt;
    }
    if (is_strict) return parse_fields(text, true);
    schedule.is_at_start_ = first == "@reboot" || first == "@restart";
    if (schedule.is_at_start_) return schedule;

    const auto [end, problem] =
        std::from_chars(first.data(), first.data() + first.size(), schedule.period_);
    first.remove_prefix(static_cast<std::size_t>(end - first.data()));
    const std::string_view unit = first.empty() ? take_crontab_word(rest) : first;
    if (!boost::iequals(unit, "second") && !boost::iequals(unit, "seconds"))
        return parse_fields(text, false);
    if (problem != std::errc{} || schedule.period_ < 1 || schedule.period_ > 59 ||
        !take_crontab_word(rest).empty())
        return std::nullopt;
    schedule.period_ *= kSecondMicros;
    return schedule;
}

std::optional<CronSchedule> CronSchedule::parse_fields(std::string_view text, bool is_strict) {
    constexpr CrontabField kFields[] = {{0, 59},
                                        {0, 23},
                                        {1, 31},
                                        {1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"},
                                        {0, 7, "sunmontuewedthufrisat"}};
    CronSchedule schedule;
    for (std::size_t i = 0; i < kFieldCount; ++i) {
        const std::string_view word = take_crontab_word(text);
        schedule.has_star_[i] = word.starts_with('*');
        if (i == kDay && word == "$")
            schedule.on_last_day_ = true;
        else if (const auto values = parse_crontab_list(word, kFields[i], is_strict))
            schedule.values_[i] = *values;
        else
            return std::nullopt;
    }
    if (schedule.values_[kWeekday][7]) schedule.values_[kWeekday].set(0);  // both are Sunday
    if (is_strict && (!take_crontab_word(text).empty() || !schedule.next_after(0)))
        return std::nullopt;
    return schedule;
}

bool CronSchedule::matches(std::int64_t local) const {
    return values_[kMinute][static_cast<std::size_t>(local / 60 % 60)] &&
           values_[kHour][static_cast<std::size_t>(local / 3600 % 24)] && matches_day(local);
}

bool CronSchedule::matches_day(std::int64_t local) const {
    const std::chrono::sys_days day{std::chrono::days(local / 86400)};
    const std::chrono::year_month_day date(day), tomorrow(day + std::chrono::days(1));
    const bool by_date = values_[kDay][static_cast<unsigned>(date.day())] ||
                         (on_last_day_ && tomorrow.month() != date.month());
    const bool by_weekday = values_[kWeekday][std::chrono::weekday(day).c_encoding()];
    return values_[kMonth][static_cast<unsigned>(date.month())] &&
           (has_star_[kDay] || has_star_[kWeekday] ? by_date && by_weekday : by_date || by_weekday);
}

bool CronSchedule::is_due_at(std::int64_t time, const Zone& zone) const {
    constexpr std::int64_t kMaxClockChange = std::int64_t{3} * 3600;
    const std::int64_t offset = offset_seconds(zone, time);
    if (has_star_[kMinute] || has_star_[kHour]) return matches(time + offset);
    const std::int64_t set_back = offset_seconds(zone, time - kMaxClockChange) - offset;
    if (set_back > 0 && offset_seconds(zone, time - set_back) != offset) return false;  // repeated
    // Includes the minutes that the clock has just skipped.
    for (std::int64_t local = time + offset_seconds(zone, time - 60); local <= time + offset;
         local += 60)
        if (matches(local)) return true;
    return false;
}

std::optional<std::int64_t> CronSchedule::last_due(std::int64_t after, std::int64_t until,
                                                   const Zone& zone) const {
    const std::int64_t period = period_ / kSecondMicros;
    if (is_at_start_ || until - after < period) return std::nullopt;
    if (period > 0) return until - (until - after) % period;
    for (std::int64_t time = until - until % 60; time > after; time -= 60)
        if (is_due_at(time, zone)) return time;
    return std::nullopt;
}

std::optional<std::int64_t> CronSchedule::next_after(std::int64_t micros) const {
    // February 29 falls on a given weekday at least once in 40 years.
    constexpr std::int64_t kDay = 86400, kMaxWait = 41 * 366 * kDay;
    if (period_ > 0) return micros + period_;
    const std::int64_t first = (micros / kSecondMicros / 60 + 1) * 60;
    for (std::int64_t time = first; time < first + kMaxWait;
         time += matches_day(time) ? 60 : kDay - time % kDay)
        if (matches(time)) return time * kSecondMicros;
    return std::nullopt;
}

}  // namespace aerolith

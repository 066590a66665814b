#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>

namespace aerolith {

/// The schedule of a recurring job: the five numeric fields of crontab(5) in UTC; one of @hourly, @daily, @weekly,
/// @monthly and @yearly; or "@every" followed by an interval of at least one second.
class CronSchedule {
  public:
    /// Parses a schedule. Returns nullopt if the text is malformed or matches no date that exists.
    static std::optional<CronSchedule> parse(std::string_view text);

    /// Returns the first due time after `time`. Both are in microseconds since 1970.
    std::int64_t next_after(std::int64_t time) const { return find_next(time).value(); }

  private:
    enum Field : std::uint8_t { kMinute, kHour, kDay, kMonth, kWeekday, kFieldCount };
    using Values = std::bitset<60>;

    std::optional<std::int64_t> find_next(std::int64_t time) const;
    bool has_day(std::int64_t days_since_1970) const;

    std::int64_t period_ = 0;  // the @every interval in microseconds, or 0
    std::array<Values, kFieldCount> fields_;
    bool either_day_ = false;  // day and weekday are both restricted, so matching either is enough
};

}  // namespace aerolith

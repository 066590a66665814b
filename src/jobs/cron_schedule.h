#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string_view>

#include "types/datetime/zone.h"

namespace aerolith {

/// The schedule of a recurring job: the five fields of Vixie cron's crontab(5), with names and with "$" for the last day
/// of the month; an @ form; or an interval.
class CronSchedule {
  public:
    enum class Dialect : std::uint8_t {
        /// As pg_cron 1.6: an interval is "N seconds", further text is ignored, and a schedule need not match any date.
        kPgCron,
        /// As CockroachDB's ttl_job_cron: an interval is "@every 1h30m", and the schedule must be due at some time.
        kRowExpiry,
    };
    /// Returns nullopt if the text is malformed.
    static std::optional<CronSchedule> parse(std::string_view text,
                                             Dialect dialect = Dialect::kPgCron);

    /// Returns the first due time in UTC after `micros`, or nullopt. Both are in microseconds since 1970.
    std::optional<std::int64_t> next_after(std::int64_t micros) const;
    /// Returns true for @reboot and @restart, which have no due times.
    bool is_at_start() const { return is_at_start_; }
    bool is_interval() const { return period_ > 0; }
    /// Returns the latest due time in (after, until], or nullopt if there is none. An interval counts from `after`.
    /// As in cron(8), a fixed time of day is due once on a day when the clocks change, and a schedule whose minute or
    /// hour begins with "*" follows the clock. Times are in seconds since 1970.
    std::optional<std::int64_t> last_due(std::int64_t after, std::int64_t until,
                                         const Zone& zone) const;

  private:
    enum Field : std::uint8_t { kMinute, kHour, kDay, kMonth, kWeekday, kFieldCount };

    static std::optional<CronSchedule> parse_fields(std::string_view text, bool is_strict);
    bool matches_day(std::int64_t local) const;
    bool matches(std::int64_t local) const;
    bool is_due_at(std::int64_t time, const Zone& zone) const;

    std::int64_t period_ = 0;  // of an interval, in microseconds
    bool is_at_start_ = false;
    std::array<std::bitset<60>, kFieldCount> values_;
    std::bitset<kFieldCount> has_star_;
    bool on_last_day_ = false;
};

}  // namespace aerolith

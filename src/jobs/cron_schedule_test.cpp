#include "jobs/cron_schedule.h"

#include <doctest/doctest.h>

namespace aerolith::cron_schedule_test {
namespace {

constexpr std::int64_t kMinute = 60'000'000, kHour = 60 * kMinute, kDay = 24 * kHour;

/// Time 0 is a Thursday.
std::int64_t next(std::string_view text, std::int64_t after = 0) {
    return CronSchedule::parse(text, CronSchedule::Dialect::kRowExpiry)
        .value()
        .next_after(after)
        .value();
}

TEST_CASE("cron schedule: the next due time") {
    CHECK(next("@hourly") == kHour);
    CHECK(next("@hourly", kHour - 1) == kHour);
    CHECK(next("@daily", kDay) == 2 * kDay);
    CHECK(next("@weekly") == 3 * kDay);
    CHECK(next("0 0 * * 7") == 3 * kDay);
    CHECK(next("@monthly") == 31 * kDay);
    CHECK(next("*/15 2-3 * * *", 3 * kHour + 30 * kMinute) == 3 * kHour + 45 * kMinute);
    CHECK(next("*/15 2-3 * * *", 3 * kHour + 45 * kMinute) == kDay + 2 * kHour);
    CHECK(next("5,50 * * * *", 5 * kMinute) == 50 * kMinute);
    CHECK(next("0 0 29 2 *") == (365 + 365 + 31 + 28) * kDay);
    CHECK(next("@every 1h30m", 7) == 90 * kMinute + 7);
}

TEST_CASE("cron schedule: either the day or the weekday matches if both are restricted") {
    CHECK(next("0 0 15 * 1") == 4 * kDay);
    CHECK(next("0 0 2 * 1") == kDay);
    CHECK(next("0 0 */10 * 0") == 10 * kDay);
}

TEST_CASE("cron schedule: malformed schedules") {
    for (const char* text :
         {"", "* * * *", "* * * * * *", "60 * * * *", "* * 0 * *", "5-1 * * * *", "*/0 * * * *",
          "1, * * * *", "a * * * *", "0 0 30 2 *", "@every 10ms", "@every soon", "@often"})
        CHECK_MESSAGE(!CronSchedule::parse(text, CronSchedule::Dialect::kRowExpiry), text);
}

}  // namespace
}  // namespace aerolith::cron_schedule_test

namespace aerolith::crontab_schedule_test {
namespace {

using namespace std::chrono_literals;

/// Returns the due times of one UTC day, in minutes after midnight.
std::vector<int> due_minutes(std::string_view text, std::chrono::sys_days day,
                             std::string_view zone_name = "UTC") {
    const CronSchedule schedule = CronSchedule::parse(text).value();
    const Zone zone = find_zone(zone_name).value();
    const std::int64_t midnight = std::chrono::sys_seconds(day).time_since_epoch().count();
    std::vector<int> minutes;
    for (int minute = 0; minute < 24 * 60; ++minute)
        if (const std::int64_t time = midnight + std::int64_t{60} * minute;
            schedule.last_due(time - 60, time, zone) == time)
            minutes.push_back(minute);
    return minutes;
}

TEST_CASE("a crontab schedule has the syntax of pg_cron") {
    for (const char* valid : {"0 0 30 2 *", " 30 sEcOnDs ", "1 second", "@restart", "0 11 $ * *",
                              "*/5\t1-3,7 * JAN-mar/2 mon-fri", "* * * * * *"})
        CHECK_MESSAGE(CronSchedule::parse(valid).has_value(), valid);
    for (const char* invalid :
         {"", "* * * *", "0 seconds", "60 seconds", "-1 seconds", "5 secondc", "50 seconds c",
          "*/0 * * * *", "*/60 * * * *", "1/20 * * * *", "* * * 13 *", "* * $foo * *", "@restar",
          "1, * * * *", "*/5000000000 * * * *"})
        CHECK_MESSAGE(!CronSchedule::parse(invalid).has_value(), invalid);
}

TEST_CASE("a crontab schedule matches days") {
    CHECK(due_minutes("5 1 $ * *", 2024y / 2 / 29) == std::vector{65});
    CHECK(due_minutes("5 1 $ * *", 2024y / 2 / 28).empty());
    CHECK(due_minutes("@weekly", 2024y / 3 / 3) == std::vector{0});
    CHECK(due_minutes("0 0 13 * fri", 2024y / 3 / 1) == std::vector{0});
    CHECK(due_minutes("0 0 */2 * 7", 2024y / 3 / 10).empty());
    CHECK(due_minutes("0 9 * * *", 2024y / 3 / 1, "Asia/Kolkata") == std::vector{210});
}

TEST_CASE("a fixed time is due once when the clocks change") {
    CHECK(due_minutes("30 2 * * *", 2024y / 3 / 31, "Europe/Berlin") == std::vector{60});
    CHECK(due_minutes("30 2 * * *", 2024y / 10 / 27, "Europe/Berlin") == std::vector{30});
    CHECK(due_minutes("30 * * * *", 2024y / 10 / 27, "Europe/Berlin").size() == 24);
}

TEST_CASE("an interval counts from the previous run") {
    const CronSchedule schedule = CronSchedule::parse("10 seconds").value();
    CHECK(!schedule.last_due(103, 112, Zone()).has_value());
    CHECK(schedule.last_due(103, 138, Zone()).value() == 133);
}

}  // namespace
}  // namespace aerolith::crontab_schedule_test

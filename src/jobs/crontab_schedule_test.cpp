#include "jobs/crontab_schedule.h"

#include <doctest/doctest.h>

#include <chrono>

namespace aerolith::crontab_schedule_test {
namespace {

using namespace std::chrono_literals;

/// Returns the due times of one UTC day, in minutes after midnight.
std::vector<int> due_minutes(std::string_view text, std::chrono::sys_days day,
                             std::string_view zone_name = "UTC") {
    const CrontabSchedule schedule = CrontabSchedule::parse(text).value();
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
        CHECK_MESSAGE(CrontabSchedule::parse(valid).has_value(), valid);
    for (const char* invalid :
         {"", "* * * *", "0 seconds", "60 seconds", "-1 seconds", "5 secondc", "50 seconds c",
          "*/0 * * * *", "*/60 * * * *", "1/20 * * * *", "* * * 13 *", "* * $foo * *", "@restar",
          "1, * * * *", "*/5000000000 * * * *"})
        CHECK_MESSAGE(!CrontabSchedule::parse(invalid).has_value(), invalid);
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
    const CrontabSchedule schedule = CrontabSchedule::parse("10 seconds").value();
    CHECK(!schedule.last_due(103, 112, Zone()).has_value());
    CHECK(schedule.last_due(103, 138, Zone()).value() == 133);
}

}  // namespace
}  // namespace aerolith::crontab_schedule_test

#include "jobs/cron_schedule.h"

#include <doctest/doctest.h>

namespace aerolith::cron_schedule_test {
namespace {

constexpr std::int64_t kMinute = 60'000'000, kHour = 60 * kMinute, kDay = 24 * kHour;

/// Time 0 is a Thursday.
std::int64_t next(std::string_view text, std::int64_t after = 0) {
    return CronSchedule::parse(text).value().next_after(after);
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
        CHECK_MESSAGE(!CronSchedule::parse(text), text);
}

}  // namespace
}  // namespace aerolith::cron_schedule_test

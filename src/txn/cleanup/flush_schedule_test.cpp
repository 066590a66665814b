#include "txn/cleanup/flush_schedule.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

LogStatistics log_of(std::uint64_t segments, std::uint64_t appended) {
    LogStatistics log;
    log.segments = segments;
    log.appended_bytes = appended;
    return log;
}

TEST_CASE("a flush is due when the log has grown, or has segments that may go") {
    FlushSchedule schedule({.flush_after_log_bytes = 800, .log_segment_bytes = 100});
    CHECK_FALSE(schedule.is_due(log_of(10, 799)));
    CHECK(schedule.is_due(log_of(10, 800)));
    CHECK_FALSE(schedule.is_due(log_of(11, 0)));
    CHECK(schedule.is_due(log_of(11, 1)));
}

TEST_CASE("segments that somebody needs are no reason to flush again and again") {
    FlushSchedule schedule({.flush_after_log_bytes = 800, .log_segment_bytes = 100});
    schedule.flushed(1000);
    CHECK_FALSE(schedule.is_due(log_of(30, 1099)));
    CHECK(schedule.is_due(log_of(30, 1100)));
}

}  // namespace
}  // namespace aerolith

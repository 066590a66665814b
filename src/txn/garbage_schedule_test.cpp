#include "txn/garbage_schedule.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("history is collected when it has expired, also when nobody writes any more") {
    constexpr std::uint64_t kMany = GarbageSchedule::kManyVersions;
    GarbageSchedule schedule;
    CHECK(!schedule.is_due(kMany - 1, {10}, {10}));
    CHECK(!schedule.is_due(kMany, {20}, {10}));
    CHECK(!schedule.is_due(3 * kMany, {30}, {19}));
    CHECK(schedule.is_due(3 * kMany, {30}, {20}));
    CHECK(!schedule.is_due(0, {30}, {29}));
    CHECK(schedule.is_due(0, {30}, {30}));
    CHECK(!schedule.is_due(0, {30}, {30}));
}

}  // namespace aerolith

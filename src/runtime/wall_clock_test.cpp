#include "runtime/wall_clock.h"

#include <doctest/doctest.h>

#include <vector>

namespace aerolith {
namespace {

/// A node that reads its clock and those of its peers once a second. The arguments are errors of these clocks.
struct ObservedClock {
    static constexpr std::int64_t kSecond = 1'000'000'000, kHour = 3600 * kSecond;
    static constexpr std::int64_t kTrueEpoch = 1'800'000'000 * kSecond;

    explicit ObservedClock(std::int64_t at_start = 0) : clock(kTrueEpoch + at_start) {}

    /// Returns the error of the node's time afterwards.
    std::int64_t run(int seconds, std::int64_t system, const std::vector<std::int64_t>& peers = {},
                     std::int64_t round_trip = 0) {
        for (int second = 0; second < seconds; ++second) {
            now += kSecond;
            clock.observe_system(kTrueEpoch + system, now);
            for (std::size_t peer = 0; peer < peers.size(); ++peer)
                clock.observe_peer(peer, kTrueEpoch + peers[peer] + now - round_trip,
                                   now - round_trip, now);
        }
        return clock.time(now) - now - kTrueEpoch;
    }

    WallClock clock;
    std::int64_t now = 100 * kSecond;
};

}  // namespace

TEST_CASE_FIXTURE(ObservedClock,
                  "wall clock: a brief jump moves the time by a tenth of its duration") {
    for (const std::int64_t jump : {kHour, -kHour, 9000 * kHour}) {
        CHECK(std::abs(run(3, jump)) <= 3 * kSecond / 10);
        CHECK(std::abs(clock.offset() - jump) <= kSecond);
        CHECK(run(1, 0) == 0);
        CHECK(clock.offset() == 0);
    }
}

TEST_CASE_FIXTURE(ObservedClock, "wall clock: a small step and a lasting jump are accepted") {
    CHECK(run(1, kSecond / 4) == kSecond / 4);
    CHECK(run(30, 2 * kSecond) == 2 * kSecond);
    CHECK(run(590, kHour) < 100 * kSecond);
    CHECK(run(20, kHour) == kHour);
}

TEST_CASE_FIXTURE(ObservedClock, "wall clock: the majority overrules a clock that stays wrong") {
    run(1, 0, {0, 0});
    CHECK(run(1000, kHour, {0, 0}) == 0);
    CHECK(clock.offset() == kHour);
    CHECK(run(200, kHour, {0}) == 0);
    CHECK(run(200, kHour) == 0);
    CHECK(run(1, 0, {0, 0}) == 0);
    CHECK(clock.own_time(now) == kTrueEpoch + now);
}

TEST_CASE_FIXTURE(ObservedClock, "wall clock: a minority and slow peers change nothing") {
    CHECK(run(5, 0, {0, 0}, 10 * kSecond) == 0);
    for (const std::int64_t error : {kHour, -kHour}) {
        CHECK(run(5, 0, {0, error}) == 0);
        CHECK(run(5, 0, {0, error, error, 0}) == 0);
        CHECK(run(100, 0, {0, error}) == 0);
        CHECK(run(1, 0, {error, 0}) == 0);
        CHECK(run(100, 0, {error}) == 0);
    }
    clock.observe_peer(7, INT64_MIN, 1, now);
    clock.observe_peer(8, INT64_MAX, 1, now);
    CHECK(run(1, 0) == 0);
}

TEST_CASE("wall clock: a node that starts in the future takes the time of its first peer") {
    ObservedClock node(ObservedClock::kHour);
    CHECK(node.run(1, ObservedClock::kHour, {0}) == 0);
    CHECK(node.run(5, ObservedClock::kHour, {0, 0}) == 0);
}

TEST_CASE_FIXTURE(ObservedClock,
                  "wall clock: a first peer from before the last commit is ignored") {
    clock.observe_past(kTrueEpoch);
    CHECK(run(5, 0, {-kHour}) == 0);
}

TEST_CASE_FIXTURE(ObservedClock, "wall clock: a lasting jump of all nodes is accepted") {
    run(1, 0, {0, 0});
    CHECK(run(700, kHour, {kHour, kHour}) == kHour);
}

}  // namespace aerolith

#include "runtime/poll_pause.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("polling pauses where a thread loses its core again and again") {
    constexpr std::int64_t kMilli = 1'000'000;
    PollPause pause;
    std::int64_t now = 0;
    const auto yield = [&](std::int64_t took) {
        pause.note_yield(now, now + took);
        now += took;
    };
    for (int i = 0; i < 100; ++i) yield(kMilli / 10);
    CHECK_FALSE(pause.holds(now));

    yield(3 * kMilli);
    now += 10 * kMilli;
    yield(3 * kMilli);
    CHECK_FALSE(pause.holds(now));

    yield(3 * kMilli);
    CHECK(pause.holds(now + 149 * kMilli));
    now += 150 * kMilli;
    CHECK_FALSE(pause.holds(now));

    SUBCASE("one try tells that cores are still short") {
        yield(3 * kMilli);
        CHECK(pause.holds(now));
    }
    SUBCASE("a process that was stopped polls again after a second") {
        yield(3'600'000 * kMilli);
        CHECK_FALSE(pause.holds(now + 1000 * kMilli));
    }
}

}  // namespace aerolith

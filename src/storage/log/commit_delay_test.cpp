#include "storage/log/commit_delay.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("commits wait to even out two groups, and never for longer than a sync takes") {
    CommitDelay delay(100);
    delay.note_batch(1, 0, 1000);
    CHECK(delay.wanted(1) == 1);
    delay.note_batch(7, 1000, 2000);
    CHECK(delay.wanted(1) == 4);
    CHECK(delay.deadline() == 2100);
    delay.note_wait(2110);
    delay.note_batch(4, 2200, 2230);
    CHECK(delay.wanted(4) == 4);
    CHECK(delay.deadline() == 2260);
}

TEST_CASE("commits do not wait for a while after that has cost the log its core") {
    CommitDelay delay(100);
    delay.note_batch(7, 0, 1000);
    delay.note_wait(4100);
    delay.note_batch(7, 5000, 6000);
    CHECK(delay.deadline() == 6000);
    delay.note_batch(7, 70'000, 71'000);
    CHECK(delay.deadline() == 71'100);
}

}  // namespace aerolith

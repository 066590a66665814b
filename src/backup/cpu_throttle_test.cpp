#include "backup/cpu_throttle.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("Long work has what the rest of the process leaves, and at least its share") {
    SUBCASE("alone it has all") {
        CpuThrottle pace(2, 0.05);
        CHECK(pace.account({1000, 2000}, 2000) == 0);
    }
    SUBCASE("beside busy statements it rests until its share is left") {
        CpuThrottle pace(2, 0.125);
        CHECK(pace.account({1000, 2000}, 1000) == 750);
        CHECK(pace.account({2000, 2000}, 0) == 250);
        CHECK(pace.account({1000, 1000}, 0) == 0);
    }
    SUBCASE("it goes on as soon as they end") {
        CpuThrottle pace(2, 0.125);
        CHECK(pace.account({1000, 2000}, 1000) == 750);
        CHECK(pace.account({400, 0}, 0) == 0);
    }
    SUBCASE("many processors have room for both") {
        CpuThrottle pace(32, 0.05);
        CHECK(pace.account({1000, 24'000}, 16'000) == 0);
    }
    SUBCASE("what it has not used is not saved up") {
        CpuThrottle pace(2, 0.125);
        CHECK(pace.account({100'000, 0}, 0) == 0);
        CHECK(pace.account({1000, 2000}, 1000) == 750);
    }
}

}  // namespace aerolith

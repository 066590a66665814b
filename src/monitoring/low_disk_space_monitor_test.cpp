#include "monitoring/low_disk_space_monitor.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

TEST_CASE("a disk that fills is told of early, and not over and over") {
    LowDiskSpaceMonitor watch;
    std::string told;
    for (const std::uint64_t left : {500, 101, 99, 60, 120, 99, 49, 30, 2, 2, 0, 0, 200, 99})
        if (watch.look(1000 << 20, left << 20)) told += std::to_string(left) + " ";
    CHECK(told == "99 49 2 0 99 ");
}

}  // namespace
}  // namespace aerolith

#include "cluster/groups/node_liveness.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kMilli = 1'000'000;

TEST_CASE("a node that is not heard of falls silent once") {
    NodeLiveness pulse(1, 400);
    pulse.part(2, 0);
    for (std::int64_t at = 0; at <= 400; at += 50) {
        const auto fallen = pulse.newly_timed_out(at * kMilli);
        CHECK(fallen.size() == (at == 400));
    }
    CHECK(pulse.newly_timed_out(450 * kMilli).empty());
}

TEST_CASE("who could not listen itself takes nobody for silent") {
    NodeLiveness pulse(1, 400);
    pulse.part(2, 0);
    CHECK(pulse.newly_timed_out(50 * kMilli).empty());
    CHECK(pulse.newly_timed_out(2000 * kMilli).empty());
    CHECK(pulse.part_at(2) == 1950 * kMilli);
    for (std::int64_t at = 2050; at < 2350; at += 50)
        CHECK(pulse.newly_timed_out(at * kMilli).empty());
    CHECK(pulse.newly_timed_out(2350 * kMilli).size() == 1);
}

}  // namespace
}  // namespace aerolith

#include "cluster/groups/node_liveness.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kMilli = 1'000'000;

TEST_CASE("a stall of this node does not count as silence of the others") {
    NodeLiveness liveness(400);
    liveness.record_contact(2, 0);
    for (std::int64_t at = 0; at <= 200; at += 50) liveness.tick(at * kMilli);
    CHECK(liveness.last_contact(2) == 0);
    liveness.tick(2000 * kMilli);
    CHECK(liveness.last_contact(2) == 1800 * kMilli);
    CHECK(liveness.last_contact(3) < 0);
}

}  // namespace
}  // namespace aerolith

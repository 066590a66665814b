#include <doctest/doctest.h>

#include "cluster/rpc/connection_probe.h"
#include "cluster/rpc/state_sender.h"

namespace aerolith {
namespace {

TEST_CASE("a connection is pinged on request or while it is in use, one ping at a time") {
    ConnectionProbe probe;
    for (int i = 0; i < 100; ++i) REQUIRE(!probe.poll(1, false));
    CHECK(probe.unanswered_intervals() == 0);
    probe.request();
    CHECK(probe.poll(1, false));
    probe.request();
    CHECK(!probe.poll(1, true));
    CHECK(!probe.poll(1, true));
    CHECK(probe.unanswered_intervals() == 2);
    CHECK(!probe.poll(2, true));
    CHECK(probe.unanswered_intervals() == 0);
    CHECK(probe.poll(2, true));
}

TEST_CASE("an unchanged state costs the same number of messages in a cluster of any size") {
    constexpr std::int64_t kMilli = 1'000'000;
    for (const RaftNode nodes : {5, 50}) {
        StateSender sender(std::chrono::milliseconds(500));
        std::map<RaftNode, std::string> states;
        for (RaftNode node = 1; node <= nodes; ++node) states[node] = "a";
        std::int64_t now = 0;
        const auto sent_in = [&](std::int64_t millis) {
            RaftNode sent = 0;
            for (const std::int64_t end = now + millis * kMilli; now < end; now += 100 * kMilli)
                sender.update(states, now, [&](RaftNode, const std::string&) { ++sent; });
            return sent;
        };
        CHECK(sent_in(100) == nodes);
        CHECK(sent_in(100'000) == 200);
        states[2] = "b";
        sender.invalidate(3);
        CHECK(sent_in(100) == 2);
    }
}

}  // namespace
}  // namespace aerolith

#include "cluster/replica/idle_heartbeats.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// Node 1 leads in term 7, node 2 votes, and node 3 is a standby. The log ends at index 20.
struct HeartbeatFixture {
    static constexpr std::int64_t kMilli = 1'000'000;

    HeartbeatFixture() {
        status.last_index = 20;
        status.configuration = {
            {1, RaftRole::kVoter}, {2, RaftRole::kVoter}, {3, RaftRole::kStandby}};
    }
    bool sends(RaftNode to, std::int64_t millis, RaftIndex applied = 20) {
        std::vector<RaftMessage> messages{{1, 1, to, 7, AppendEntries{20, 7, 20, {}}}};
        const auto responses = heartbeats.withhold(messages, status, applied, millis * kMilli);
        CHECK(responses.size() + messages.size() == 1);
        return responses.empty();
    }
    void respond(RaftNode from, std::int64_t echo_millis, RaftIndex certified = 20) {
        heartbeats.note_received({1, from, 1, 7, AppendEntriesResult{0, 20}}, echo_millis * kMilli,
                                 certified);
    }

    RaftStatus status;
    IdleHeartbeats heartbeats{100};
};

TEST_CASE_FIXTURE(HeartbeatFixture, "an idle voter gets every second heartbeat while it responds") {
    CHECK(sends(2, 1000));
    respond(2, 1000);
    CHECK(!sends(2, 1100));
    CHECK(sends(2, 1200));
    CHECK(sends(2, 1300));
    respond(2, 1300);
    CHECK(sends(2, 1400));
}

TEST_CASE_FIXTURE(HeartbeatFixture, "a standby that is up to date gets every fifth heartbeat") {
    CHECK(sends(3, 1000));
    respond(3, 1000);
    CHECK(!sends(3, 1100));
    CHECK(!sends(3, 1400));
    CHECK(sends(3, 1500));
    CHECK(sends(3, 1600));
    respond(3, 1600);
    CHECK(!sends(3, 1700));

    SUBCASE("after a restart") {
        heartbeats.invalidate(3);
    }
    SUBCASE("after a new entry") {
        status.last_index = 21;
    }
    SUBCASE("after its promotion") {
        status.configuration[2].role = RaftRole::kVoter;
    }
    CHECK(sends(3, 1800));
}

TEST_CASE_FIXTURE(HeartbeatFixture, "a standby gets heartbeats until it can apply the whole log") {
    CHECK(sends(3, 900, 19));
    respond(3, 900);
    CHECK(sends(3, 1000));
    respond(3, 900);
    CHECK(sends(3, 1100));
    respond(3, 1100, 19);
    CHECK(sends(3, 1200));
    respond(3, 1200);
    CHECK(!sends(3, 1300));
}

}  // namespace
}  // namespace aerolith

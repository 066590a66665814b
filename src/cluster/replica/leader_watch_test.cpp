#include "cluster/replica/leader_watch.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// A follower whose leader is no longer new.
struct WatchedLeader {
    static constexpr std::int64_t kTimeout = 100'000'000, kBound = 16 * kTimeout;
    static constexpr int kNever = -1;

    WatchedLeader() { begin_term(); }
    void begin_term() {
        ++seen.term;
        (void)watch.poll(seen, now);
        now += 2 * kBound;
        (void)watch.poll(seen, now);
    }
    /// Returns the number of election timeouts until the leader is overdue. Calls `each` in every one.
    int timeouts_until_overdue(const std::function<void()>& each = [] {}) {
        for (int timeouts = 1; timeouts < 500; ++timeouts) {
            now += kTimeout;
            each();
            const LeaderWatch::Verdict verdict = watch.poll(seen, now);
            if (std::max(verdict.log, verdict.requests) == LeaderWatch::Lateness::kOverdue)
                return timeouts;
        }
        return kNever;
    }
    int timeouts_of_request() {
        const LeaderWatch::Request request = watch.begin_request(kBound, now);
        return timeouts_until_overdue();
    }

    std::int64_t now = 0;
    LeaderWatch watch{100, [] {}};
    LeaderWatch::Observation seen{.is_leader_answerable = true, .is_in_contact = true};
};

TEST_CASE_FIXTURE(WatchedLeader, "a request is overdue only while it is outstanding") {
    CHECK(timeouts_of_request() == 16);
    CHECK(timeouts_until_overdue() == kNever);
}

TEST_CASE_FIXTURE(WatchedLeader, "a leader is not blamed for the delays of its follower") {
    seen.is_in_contact = false;
    CHECK(timeouts_of_request() == kNever);
    seen.is_in_contact = true;
    seen.is_leader_answerable = false;
    CHECK(timeouts_of_request() == kNever);
    seen.is_leader_answerable = true;
    seen.has_large_entry = true;
    CHECK(timeouts_of_request() == 16 * 16);
}

TEST_CASE_FIXTURE(WatchedLeader, "the bound doubles if a deposition has not helped") {
    for (const int expected : {16, 16, 32, 64}) {
        CHECK(timeouts_of_request() == expected);
        begin_term();
    }
}

TEST_CASE_FIXTURE(WatchedLeader, "failures are overdue only without a success in between") {
    CHECK(timeouts_until_overdue([this] {
              watch.note_failure(1, kBound, now);
              if (now % (10 * kTimeout) == 0) watch.note_success(1);
          }) == kNever);
    watch.note_success(1);
    CHECK(timeouts_until_overdue([this] {
              watch.note_failure(1, kBound, now);
              watch.note_success(2);
          }) == 17);
}

TEST_CASE_FIXTURE(WatchedLeader, "new entries are no progress unless they are applied") {
    CHECK(timeouts_until_overdue([this] { seen.applied = seen.last_index++; }) == kNever);
    CHECK(timeouts_until_overdue([this] { ++seen.last_index; }) == 10);
}

TEST_CASE_FIXTURE(WatchedLeader, "a leader is overdue if only the others get entries") {
    CHECK(timeouts_until_overdue([this] { ++seen.confirmed_elsewhere; }) == 11);
}

}  // namespace
}  // namespace aerolith

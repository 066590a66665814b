#include "backup/salvage/log_tail.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("salvage classifies a commit by the votes and logs of one node") {
    // The node stores groups 2 and 3, and lacks group 4.
    LogTail tail{{10}, {5}, {{2, {20}}, {3, {10}}}};
    TailCommit& commit = tail.commits["c"];
    commit = {{{20}, {5}}, {2, 3}, {2, 3}};
    commit.is_pending = true;
    const auto is = [&](Certainty expected) { return tail.classify().at({20}) == expected; };
    CHECK(is(Certainty::kCertain));

    SUBCASE("a refusal aborts it") {
        commit.is_refused = true;
        CHECK(tail.classify().empty());
    }
    SUBCASE("the share of a stored group has not arrived") {
        commit.accepted = {2};
        CHECK(tail.classify().empty());
        commit.is_committed = true;
        CHECK(is(Certainty::kBroken));
    }
    SUBCASE("the system group has not voted") {
        commit.participants = {1, 2, 3};
        CHECK(tail.classify().empty());
    }
    SUBCASE("the catalog is older than the commit's") {
        commit.is_committed = true;
        commit.time.system = {15};
        CHECK(is(Certainty::kBroken));
    }
    SUBCASE("a vote is only on other nodes") {
        commit.participants = {2, 3, 4};
        CHECK(is(Certainty::kUncertain));
        commit.has_effects = true;
        CHECK(is(Certainty::kBroken));
        commit.is_committed = true;
        CHECK(is(Certainty::kCertain));
    }
    SUBCASE("another group is idle or lags") {
        commit.participants = {2};
        commit.accepted = {2};
        tail.written = {{15}};
        CHECK(is(Certainty::kUncertain));
        CHECK(tail.classify().at({15}) == Certainty::kUncertain);
        tail.frontiers[3] = {21};
        CHECK(is(Certainty::kCertain));
        CHECK(tail.classify().at({15}) == Certainty::kCertain);
    }
}

}  // namespace aerolith

#include "cluster/replica/thrifty_appends.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kMilli = 1'000'000;
constexpr RaftNode kQuick = 2, kSlow = 3;

RaftMessage append(RaftNode to, RaftIndex prev, RaftIndex commit, std::size_t count = 1,
                   std::size_t bytes = 10) {
    AppendEntries body{prev, 2, commit, {}};
    for (std::size_t i = 0; i < count; ++i)
        body.entries.push_back({2, RaftEntryKind::kCommand,
                                std::make_shared<const std::string>(std::string(bytes, 'x'))});
    return {1, 1, to, 2, std::move(body)};
}

/// A leader of three that has found out who is quick, and has asked all a moment ago.
struct Leader {
    ThriftyAppends thrifty;
    std::int64_t now = 0;

    Leader() {
        CHECK(send(10, 10) == std::vector<std::size_t>{1, 1});
        thrifty.answered_in_time(kQuick);
    }

    /// How many entries leave, to the quick one and the other.
    std::vector<std::size_t> send(RaftIndex prev, RaftIndex commit, std::size_t count = 1,
                                  std::size_t bytes = 10) {
        ThriftyAppends::Outbox outbox;
        for (const RaftNode to : {kQuick, kSlow})
            outbox[to].push_back(append(to, prev, commit, count, bytes));
        thrifty.hold_back(outbox, 1, now += kMilli);
        return entries(outbox);
    }
    static std::vector<std::size_t> entries(ThriftyAppends::Outbox& outbox) {
        std::vector<std::size_t> counts;
        for (const RaftNode to : {kQuick, kSlow}) {
            counts.push_back(0);
            for (const RaftMessage& message : outbox[to])
                counts.back() += std::get<AppendEntries>(message.body).entries.size();
        }
        return counts;
    }
};

using Counts = std::vector<std::size_t>;

TEST_CASE("entries go to the quickest at once, and to the others as one message later") {
    Leader leader;
    CHECK(leader.send(11, 11) == Counts{1, 0});
    CHECK(leader.send(12, 12) == Counts{1, 0});
    CHECK(leader.send(13, 13) == Counts{1, 0});
    SUBCASE("with what else they are told") {
        ThriftyAppends::Outbox outbox;
        outbox[kSlow].push_back(append(kSlow, 14, 14, 0));
        leader.thrifty.hold_back(outbox, 1, leader.now);
        REQUIRE(outbox[kSlow].size() == 1);
        const auto& joined = std::get<AppendEntries>(outbox[kSlow][0].body);
        CHECK(joined.prev_index == 11);
        CHECK(joined.entries.size() == 3);
        CHECK(joined.commit == 14);
    }
    SUBCASE("when somebody waits for them") {
        ThriftyAppends::Outbox outbox;
        leader.thrifty.release(outbox);
        CHECK(Leader::entries(outbox) == Counts{0, 3});
        CHECK(leader.thrifty.due() == INT64_MAX);
    }
    SUBCASE("when all are asked, to see who is quick") {
        leader.now += 100 * kMilli;
        CHECK(leader.send(14, 14) == Counts{1, 4});
        leader.thrifty.answered_in_time(kSlow);
        CHECK(leader.send(15, 15) == Counts{0, 1});
    }
}

TEST_CASE("what the quickest do not answer the others get soon") {
    Leader leader;
    CHECK(leader.send(11, 11) == Counts{1, 0});
    const std::int64_t due = leader.thrifty.due();
    CHECK(due <= leader.now + 10 * kMilli);
    ThriftyAppends::Outbox outbox;
    leader.thrifty.hold_back(outbox, 1, due - 1);
    CHECK(Leader::entries(outbox) == Counts{0, 0});
    // More of them do not put it off.
    CHECK(leader.send(12, 11) == Counts{1, 0});
    CHECK(leader.thrifty.due() == due);
    leader.thrifty.hold_back(outbox, 1, due);
    CHECK(Leader::entries(outbox) == Counts{0, 2});
}

TEST_CASE("who is behind, gets much or is one of too few that are known waits for nothing") {
    Leader leader;
    CHECK(leader.send(5, 11) == Counts{1, 1});
    CHECK(leader.send(11, 11, 1, 1 << 20) == Counts{1, 1});
    ThriftyAppends::Outbox outbox;
    outbox[kSlow].push_back(append(kSlow, 12, 12));
    leader.thrifty.hold_back(outbox, 2, leader.now);
    CHECK(Leader::entries(outbox) == Counts{0, 1});
}

}  // namespace
}  // namespace aerolith

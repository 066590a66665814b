#include "cluster/replica/append_pacing.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

RaftMessage append(RaftIndex prev, std::size_t count, std::size_t bytes, RaftTerm term = 3) {
    AppendEntries body{prev, 2, prev + count, {}};
    for (std::size_t i = 0; i < count; ++i)
        body.entries.push_back({term, RaftEntryKind::kCommand,
                                std::make_shared<const std::string>(std::string(bytes, 'x'))});
    return {1, 1, 2, term, std::move(body)};
}

RaftMessage answer(RaftIndex last, RaftIndex rejected = 0) {
    AppendEntriesResult result;
    result.last_index = last;
    result.rejected = rejected;
    return {1, 2, 1, 3, result};
}

std::size_t entries_of(const RaftMessage& message) {
    return std::get<AppendEntries>(message.body).entries.size();
}

/// How many entries of the message leave; -1: it does not.
int leave(AppendPacing& pacing, RaftMessage message, std::int64_t now) {
    return pacing.pace(message, now) ? static_cast<int>(entries_of(message)) : -1;
}

TEST_CASE("large entries are sent once, until the member answers or has had its time") {
    AppendPacing pacing;
    CHECK(leave(pacing, append(10, 1, 1 << 20), 0) == 1);
    CHECK(leave(pacing, append(11, 2, 1 << 20), 1) == 2);
    RaftMessage again = append(10, 1, 1 << 20);
    REQUIRE(pacing.pace(again, 2));
    CHECK(entries_of(again) == 0);
    CHECK(std::get<AppendEntries>(again.body).commit == 10);
    CHECK(leave(pacing, append(11, 2, 1 << 20), 3) == -1);
    // The first has arrived: what is said again begins behind it.
    pacing.answered(answer(11));
    CHECK(leave(pacing, append(11, 2, 1 << 20), 4) == 0);
    CHECK(leave(pacing, append(11, 2, 1 << 20), 3 * kSecond) == 2);
}

TEST_CASE("a refusal, another term and small entries are answered at once") {
    AppendPacing pacing;
    CHECK(leave(pacing, append(10, 1, 1 << 20), 0) == 1);
    pacing.answered(answer(10, 10));
    CHECK(leave(pacing, append(10, 1, 1 << 20), 1) == 1);
    CHECK(leave(pacing, append(10, 1, 1 << 20, 4), 2) == 1);
    CHECK(leave(pacing, append(20, 1, 10), 3) == 1);
    CHECK(leave(pacing, append(20, 1, 10), 4) == 1);
    RaftMessage other{1, 1, 2, 3, RequestVote{}};
    CHECK(pacing.pace(other, 5));
}

}  // namespace
}  // namespace aerolith

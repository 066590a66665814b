#include "cluster/raft/raft_core.h"

#include <doctest/doctest.h>

#include <deque>
#include <map>

#include "runtime/clock.h"
#include "runtime/random.h"

namespace aerolith {
namespace {

struct SteppedClock final : Clock {
    std::int64_t nanos = 1'000'000'000;
    std::int64_t wall_micros() override { return nanos / 1000; }
    std::int64_t monotonic_nanos() override { return nanos; }
};

/// Three members whose disks and network take no time.
struct Group {
    SteppedClock clock;
    std::map<RaftNode, std::unique_ptr<RaftCore>> cores;
    std::deque<RaftMessage> wire;

    explicit Group(bool repeats_pre_vote = false) {
        const RaftConfiguration members{
            {1, RaftRole::kVoter}, {2, RaftRole::kVoter}, {3, RaftRole::kVoter}};
        for (const RaftMember& member : members) {
            RaftOptions options;
            options.self = member.id;
            options.repeats_pre_vote = repeats_pre_vote;
            cores[member.id] = make_libraft_core(options, clock, system_random(), {});
            take(member.id, cores[member.id]->start(first_state(members)));
        }
        for (int i = 0; i < 10 && cores[1]->status().state != RaftState::kLeader; ++i) {
            clock.nanos += 2'000'000'000;
            take(1, cores[1]->tick());
            deliver();
        }
        REQUIRE(cores[1]->status().state == RaftState::kLeader);
    }
    void take(RaftNode node, RaftUpdate update) {
        for (RaftMessage& message : update.messages) wire.push_back(std::move(message));
        for (const RaftAppend& append : update.appends)
            take(node, cores[node]->entries_persisted(append.first + append.entries.size() - 1,
                                                      append.entries.back().term));
    }
    void deliver() {
        while (!wire.empty()) {
            RaftMessage message = std::move(wire.front());
            wire.pop_front();
            const RaftNode to = message.to;
            take(to, cores[to]->receive(std::move(message)));
        }
    }
    void propose() { take(1, cores[1]->propose({std::make_shared<const std::string>("command")})); }
};

TEST_CASE("members are told of a commit, also when entries have left since") {
    Group group;
    group.propose();
    group.deliver();
    const RaftIndex commit = group.cores[1]->status().commit;
    REQUIRE(commit == group.cores[1]->status().last_index);
    group.propose();
    const RaftUpdate told = group.cores[1]->announce_commit();
    REQUIRE(told.messages.size() == 2);
    for (const RaftMessage& message : told.messages)
        CHECK(std::get<AppendEntries>(message.body).commit == commit);
    CHECK(group.cores[1]->announce_commit().messages.empty());
}

TEST_CASE("a raised term has no leader and no vote") {
    Group group;
    for (const RaftNode node : {RaftNode{1}, RaftNode{2}}) {
        const RaftUpdate update = group.cores[node]->raise_term(9);
        CHECK(update.hard_state == RaftHardState{9, 0});
        CHECK(update.messages.empty());
        CHECK(group.cores[node]->status().leader == 0);
    }
}

TEST_CASE("a candidate that repeats its pre-vote keeps its term while it is cut off") {
    for (const bool repeats : {false, true}) {
        Group group(repeats);
        group.propose();
        group.deliver();
        const RaftStatus before = group.cores[2]->status();
        (void)group.cores[2]->receive(
            {0, 1, 2, before.term, TimeoutNow{before.last_index, before.last_term}});
        for (int i = 0; i < 3; ++i) {
            group.clock.nanos += 2'000'000'000;
            (void)group.cores[2]->tick();
        }
        CHECK(group.cores[2]->status().term == before.term + (repeats ? 1 : 4));
    }
}

TEST_CASE("entries leave at once, also after a time without any") {
    Group group;
    for (int i = 0; i < 20; ++i) {
        group.clock.nanos += 110'000'000;  // a heartbeat is due
        group.cores[1]->extend_leadership();
        group.take(1, group.cores[1]->tick());
        group.clock.nanos += 1'000'000;
        group.deliver();
    }
    group.clock.nanos += 1'000'000;
    group.propose();
    CHECK(group.wire.size() == 2);
}

TEST_CASE("a leader that nobody answers steps down") {
    Group group;
    const RaftMillis timeout = RaftOptions().election_timeout;
    for (RaftMillis past = 0; past <= 2 * timeout; past += 50) {
        group.clock.nanos += 50'000'000;
        (void)group.cores[1]->tick();
    }
    CHECK_FALSE(group.cores[1]->leads());
}

TEST_CASE("a vote that comes late says nothing to who does not stand for election") {
    Group group;
    const RaftTerm term = group.cores[1]->status().term;
    for (const RaftNode to : {1, 2}) {
        const RaftUpdate update =
            group.cores[to]->receive({RaftOptions().group, 3, to, term + 5, RequestVoteResult{}});
        CHECK_FALSE(update.hard_state);
        CHECK(group.cores[to]->status().term == term);
    }
    CHECK(group.cores[1]->leads());
}

}  // namespace
}  // namespace aerolith

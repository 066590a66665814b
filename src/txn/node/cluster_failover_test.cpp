// What becomes of transactions when another node takes the lead.
#include <doctest/doctest.h>

#include "txn/locks/advisory_tag.h"
#include "txn/node/test_cluster.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith::test_cluster {
namespace {

using std::chrono::milliseconds;

/// Node 1 leads. Client `a` of node 3 has written row 1 and not committed; client `b` of node 2 is idle.
struct UncommittedWrite {
    UncommittedWrite() {
        a.begin();
        REQUIRE(a.put(1, "a").ok());
    }

    World world{3, hasty()};
    Client a{world[3]}, b{world[2]};
};

TEST_CASE("failover: a transaction keeps its locks under a new leader") {
    World world(3);
    Client a(world[3]), b(world[2]), c(world[1]);
    a.begin();
    b.begin();
    c.begin();
    REQUIRE(a.put(1, "a").ok());
    std::vector<std::string> keys{cluster_key(11), cluster_key(12)};
    std::vector<std::string_view> views(keys.begin(), keys.end());
    REQUIRE(a.transaction->lock_absent(views));
    SavepointId savepoint = a.transaction->savepoint();
    REQUIRE(a.put(2, "a").ok());
    REQUIRE(b.put(3, "b").ok());
    REQUIRE(c.put(4, "c").ok());
    world.elect(2);
    CHECK(b.try_lock(1, RowLockMode::kShare) == LockOutcome::kNotAvailable);
    CHECK(b.try_lock(2, RowLockMode::kShare) == LockOutcome::kNotAvailable);
    CHECK(b.try_lock(12, RowLockMode::kShare) == LockOutcome::kNotAvailable);
    CHECK(b.try_lock(4, RowLockMode::kShare) == LockOutcome::kNotAvailable);
    CHECK(a.try_lock(3, RowLockMode::kShare) == LockOutcome::kNotAvailable);
    a.transaction->rollback_to(savepoint);
    CHECK(b.lock(2).ok());
    CHECK(b.try_lock(1, RowLockMode::kShare) == LockOutcome::kNotAvailable);
    CHECK(a.commit().ok());
    CHECK(c.commit().ok());
    CHECK(b.lock(1).ok());
    CHECK(b.latest(1) == "a");
    CHECK(b.latest(4) == "c");
    CHECK(b.commit().ok());
    CHECK(c.read(3) == "b");
    world.elect(1);
    a.write(1, "again");
    CHECK(b.read(1) == "again");
}

TEST_CASE("failover: who waits for a lock goes on waiting for it under the new leader") {
    World world(3);
    Client a(world[3]), b(world[2]);
    a.begin();
    b.begin();
    REQUIRE(a.put(1, "a").ok());
    Background waiter([&] { return b.lock(1); });
    await_waiters(world[1], 1);
    SUBCASE("told by the old one") {
        world.elect(2);
    }
    SUBCASE("that is gone") {
        world.cut(1);
        world.elect(2);
    }
    await_waiters(world[2], 1);
    REQUIRE(a.commit().ok());
    CHECK(waiter.result().value() == LockOutcome::kWaited);
    CHECK(b.latest(1) == "a");
}

TEST_CASE_FIXTURE(UncommittedWrite, "failover: who registers too late has lost its locks") {
    world.elect(2, false);  // the others do not hear of it yet
    b.begin();
    CHECK(b.lock(1).value() == LockOutcome::kAcquired);  // after the time for registration
    world.tell(3, world[2].source.leadership());
    SUBCASE("at its commit") {
        Status committed = a.commit();
        REQUIRE_FALSE(committed.ok());
        CHECK(committed.error().message() == locks_lost_error().message());
        CHECK(committed.error().state() == SqlState::kSerializationFailure);
    }
    SUBCASE("at its next lock") {
        while (a.lock(5).ok()) a.transaction->rollback_to(a.transaction->savepoint());
        CHECK(a.lock(1).error().state() == SqlState::kSerializationFailure);
        a.transaction->rollback();
    }
    REQUIRE(b.put(1, "b").ok());
    REQUIRE(b.commit().ok());
    CHECK(a.read(1) == "b");
    a.write(1, "later");
    CHECK(b.read(1) == "later");
}

struct AdvisoryClient : Client {
    static constexpr auto kMode = static_cast<std::uint8_t>(RelationLockMode::kExclusive);

    explicit AdvisoryClient(Node& at) : Client(at) {
        slot->locks().session_token = &slot->cancel();
    }
    bool acquire(std::uint64_t key, WaitPolicy policy = WaitPolicy::kNoWait) {
        const Result<LockOutcome> outcome =
            node.cluster->locks().acquire_advisory(slot->locks(), advisory_tag(5, key), kMode,
                                                   LockDuration::kSession, policy, slot->cancel());
        REQUIRE(outcome.ok());
        return *outcome != LockOutcome::kNotAvailable;
    }
    bool release(std::uint64_t key) {
        return node.cluster->locks().release_advisory(slot->locks(), advisory_tag(5, key), kMode);
    }
};

TEST_CASE("failover: an idle session that has lost an advisory lock is terminated") {
    World world(3, hasty());
    AdvisoryClient holder(world[3]), bystander(world[3]), successor(world[2]);
    REQUIRE(holder.acquire(1));
    SUBCASE("after a late registration") {
        world.elect(2, false);
        CHECK(successor.acquire(1, WaitPolicy::kBlock));
        world.tell(3, world[2].source.leadership());
    }
    SUBCASE("after a partition under the same leader") {
        world.cut(3);
        CHECK(successor.acquire(1, WaitPolicy::kBlock));
        world.mend(3);
    }
    testing::wait_until(
        [&] { return holder.slot->cancel().reason() == CancelReason::kAdvisoryLocksLost; },
        "the session was not terminated");
    CHECK_FALSE(bystander.slot->cancel().is_cancelled());
}

TEST_CASE("failover: advisory locks survive lost replies") {
    World world(3);
    AdvisoryClient holder(world[3]), other(world[2]);
    REQUIRE(holder.acquire(1));
    world.lose_next_answer = LeaderRequest::kAcquire;
    CHECK(holder.acquire(2));
    CHECK_FALSE(other.acquire(2));
    world.lose_next_answer = LeaderRequest::kReleaseAdvisory;
    CHECK(holder.release(2));
    CHECK(world.lost_answers.load() == 2);
    CHECK(other.acquire(2));
    CHECK_FALSE(other.acquire(1));
    CHECK_FALSE(holder.slot->cancel().is_cancelled());
}

TEST_CASE_FIXTURE(UncommittedWrite,
                  "failover: locks that others had meanwhile are not brought to a later leader") {
    Client c(world[3]);
    c.begin();
    REQUIRE(c.put(2, "c").ok());
    SUBCASE("under a leader in between") {
        world.cut(3);
        world.elect(2);
        b.write(1, "b");
        world.mend(3);
        world.elect(1);
    }
    SUBCASE("under the same leader, who thought the node was gone") {
        world.cut(3);
        b.write(1, "b");  // after the time for its return
        world.mend(3);
        world.elect(2);
    }
    CHECK(a.commit().error().message() == locks_lost_error().message());
    CHECK(c.commit().error().message() == locks_lost_error().message());
    CHECK(b.read(1) == "b");
    a.write(1, "later");
    CHECK(b.read(1) == "later");
}

TEST_CASE_FIXTURE(UncommittedWrite,
                  "failover: a leader under whom nothing was committed costs nobody his locks") {
    world.clock.pause();
    world.cut(3);
    world.elect(2);
    world.mend(3);
    world.elect(1);
    world.clock.resume();
    CHECK(a.commit().ok());
    CHECK(b.read(1) == "a");
}

TEST_CASE(
    "failover: a commit that a leader refused while it handed over is made when it still leads") {
    World world(3);
    Client a(world[3]), b(world[2]);
    a.begin();
    REQUIRE(a.put(1, "a").ok());
    world.log.swallow();
    Background commit([&] { return a.commit(); });
    REQUIRE(testing::eventually([&] { return world.log.swallowed > 0; }));
    world.log.stop_swallowing();
    CHECK(commit.result().ok());
    CHECK(b.read(1) == "a");
}

TEST_CASE_FIXTURE(UncommittedWrite,
                  "failover: a commit whose answer was lost is found in the log") {
    world.lose_commit_answers = 1;
    const RaftIndex before = world.log.last();
    Background committing([&] { return a.commit(); });
    while (world.lost_answers == 0) std::this_thread::yield();
    SUBCASE("by asking the same leader again") {
        world.lose_commit_answers = 0;
    }
    SUBCASE("after the leader has gone") {
        world.cut(1);
        world.elect(2);
    }
    CHECK(committing.result().ok());
    CHECK(world.log.last() == before + 1);  // once
    CHECK(b.read(1) == "a");
    b.write(1, "b");
    CHECK(a.read(1) == "b");
}

TEST_CASE("failover: a commit that did not get into the log is made by the next leader") {
    World world(3, hasty());
    Client a(world[3]), own(world[1]), b(world[2]);
    a.begin();
    own.begin();
    REQUIRE(a.put(1, "a").ok());
    REQUIRE(own.put(2, "own").ok());
    world.log.swallow();
    Background committing([&] { return a.commit(); });
    Background leaders([&] { return own.commit(); });
    REQUIRE(testing::eventually([&] { return world.log.swallowed >= 2; }));
    world.elect(2);
    CHECK(committing.result().ok());
    CHECK(leaders.result().ok());
    CHECK(b.read(1) == "a");
    CHECK(b.read(2) == "own");
}

TEST_CASE("failover: without a leader statements end after a while") {
    ClusterTransactionsOptions options = hasty();
    options.timeouts.next_leader = milliseconds(2000);
    World world(3, options);
    Client a(world[3]), b(world[2]);
    a.begin();
    b.begin();
    REQUIRE(a.put(1, "a").ok());
    world.cut(1);
    world.log.swallow();
    world[2].source.set({1, 0});
    world[3].source.set({1, 0});
    CHECK(b.lock(2).error().message() == "the cluster has no leader");
    CHECK(b.lock(2).error().state() == SqlState::kCannotConnectNow);
    CHECK(b.transaction->begin_statement().error().state() == SqlState::kCannotConnectNow);
    b.transaction->rollback();
    world.elect(2);
    CHECK(a.commit().ok());  // has not noticed
    CHECK(b.read(1) == "a");
}

TEST_CASE_FIXTURE(
    UncommittedWrite,
    "failover: a node that stays away loses its locks, one that comes back does not") {
    world.clock.pause();
    world.cut(3);
    SUBCASE("away") {
        world.clock.resume();
        b.begin();
        CHECK(b.lock(1).ok());
        world.mend(3);
        CHECK(a.commit().error().state() == SqlState::kSerializationFailure);
        CHECK(b.commit().ok());
        a.write(1, "a2");
        CHECK(b.read(1) == "a2");
    }
    SUBCASE("back") {
        const auto await_presence_check = [&] {
            const int before = world[1].network.presence_checks;
            REQUIRE(testing::eventually(
                [&] { return world[1].network.presence_checks >= before + 2; }));
        };
        await_presence_check();
        world.mend(3);
        world.clock.advance(2 * world.options.times.disconnection);
        await_presence_check();
        b.begin();
        CHECK(b.try_lock(1, RowLockMode::kShare) == LockOutcome::kNotAvailable);
        CHECK(a.commit().ok());
        CHECK(b.lock(1).ok());
        CHECK(b.latest(1) == "a");
    }
}

TEST_CASE_FIXTURE(UncommittedWrite,
                  "failover: the locks of a node go however the leader learns that it is away") {
    SUBCASE("its connection has ended, the leader's to it not yet") {
        world[1].cluster->handler().disconnected(3);
    }
    SUBCASE("the other way round") {
        const std::lock_guard lock(world.mutex);
        world.cut_off.insert(3);
    }
    SUBCASE("while the log takes nothing, as during a handover that comes to nothing") {
        world.log.swallow();
        world.cut(3);
        while (world.log.swallowed == 0) std::this_thread::yield();
        world.log.stop_swallowing();
    }
    b.slot->set_lock_timeout(testing::kHangTimeout);
    b.begin();
    REQUIRE(b.lock(1).ok());
    world.mend(3);
    CHECK(a.commit().error().state() == SqlState::kSerializationFailure);
}

TEST_CASE("failover: what a serializable transaction read before is no longer watched") {
    World world(3);
    Client a(world[3]);
    a.write(1, "0");
    a.begin(IsolationLevel::kSerializable);
    CHECK(a.get(1) == "0");
    REQUIRE(a.put(2, "1").ok());
    world.elect(2);
    CHECK(a.commit().error().state() == SqlState::kSerializationFailure);
    a.begin(IsolationLevel::kSerializable);
    CHECK(a.get(1) == "0");
    REQUIRE(a.put(2, "1").ok());
    CHECK(a.commit().ok());
}

TEST_CASE("failover: a serializable reader commits only if its snapshot was safe") {
    World world(3);
    Client older(world[2]), newer(world[3]);
    older.begin(IsolationLevel::kSerializable);
    newer.write(1, "0");
    newer.begin(IsolationLevel::kSerializable);
    CHECK(older.get(1) == "-");
    CHECK(newer.get(1) == "0");
    world.elect(2);
    Client(world[3]).write(2, "0");
    CHECK(older.commit().ok());
    CHECK(newer.commit().error().state() == SqlState::kSerializationFailure);
}

TEST_CASE("failover: counters stay right while the lead goes around") {
    World world(3, hasty());
    Client(world[1]).write(1, "0");
    std::atomic<int> done{0}, added{0};
    std::vector<std::thread> workers;
    for (RaftNode node = 1; node <= 3; ++node) {
        for (int session = 0; session < 2; ++session) {
            workers.emplace_back([&, node] {
                Client client(world[node]);
                while (done < 12) {
                    client.begin();
                    if (!client.lock(1).ok()) continue;
                    const int value = std::stoi(client.latest(1));
                    if (!client.put(1, std::to_string(value + 1)).ok()) continue;
                    if (client.commit().ok()) ++added;
                }
            });
        }
    }
    for (; done < 12; ++done) {
        const int before = added;
        CHECK(testing::eventually([&] { return added >= before + 20; }));
        if (done % 3 == 1) world.log.swallow();
        if (done % 4 == 2) world.lose_commit_answers = static_cast<RaftNode>(done % 3 + 1);
        testing::inject_delay(milliseconds(5));
        world.lose_commit_answers = 0;
        world.elect(static_cast<RaftNode>(done % 3 + 1));
    }
    for (std::thread& worker : workers) worker.join();
    CHECK(Client(world[2]).read(1) == std::to_string(added));
    CHECK(added > 12);
}

}  // namespace
}  // namespace aerolith::test_cluster

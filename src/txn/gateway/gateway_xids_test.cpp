// The states of transaction IDs in a cluster, across failures.
#include <doctest/doctest.h>

#include "txn/node/test_cluster.h"

namespace aerolith::test_cluster {
namespace {

using XidState = XidSource::State;

/// A client that uses transaction IDs as a session does.
struct XidClient : Client {
    using Client::Client;

    XidSource& xids() { return *node.cluster->xids(); }
    Xid begin_with_id() {
        begin();
        return xids().allocate(slot->locks()).value();
    }
    Status finish(Status outcome) {
        xids().release(slot->locks(), outcome.ok());
        return outcome;
    }
    Status write_and_commit(std::uint32_t key) {
        TRY(put(key, "row"));
        return finish(commit());
    }
    XidState state(Xid id) { return xids().state(id).value(); }
    Result<XidSource::IdSnapshot> snapshot() {
        return xids().snapshot(slot->locks(), transaction->snapshot().timestamp, INT64_MAX);
    }
    Xid current_xmin() {
        begin();
        const Xid xmin = snapshot().value().xmin;
        transaction->rollback();
        return xmin;
    }
};

TEST_CASE("cluster xids: an ID survives a savepoint and a failover, even without locks") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[2]), old(world[1]);
    old.begin(IsolationLevel::kRepeatableRead);
    a.begin();
    const SavepointId savepoint = a.transaction->savepoint();
    const Xid id = a.xids().allocate(a.slot->locks()).value();
    REQUIRE(a.put(1, "a").ok());
    a.transaction->rollback_to(savepoint);
    const Xid later = b.begin_with_id();
    REQUIRE(b.write_and_commit(2).ok());
    CHECK(b.state(later) == XidState::kCommitted);
    CHECK(b.current_xmin() == id);
    world.elect(2);
    CHECK(b.current_xmin() == id);
    CHECK(b.state(id) == XidState::kRunning);
    CHECK(b.state(later) == XidState::kUnknown);
    CHECK(old.snapshot().error().state() == SqlState::kSnapshotTooOld);
    REQUIRE(a.write_and_commit(1).ok());
    CHECK(b.current_xmin() > later);
}

TEST_CASE("cluster xids: an ID that one leader reports as ended cannot commit under the next") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[2]);
    const Xid id = a.begin_with_id();
    world.elect(2, false);
    CHECK(b.current_xmin() > id);
    world.elect(1);
    CHECK(a.write_and_commit(1).error().state() == SqlState::kSerializationFailure);
}

TEST_CASE("cluster xids: the transaction of a lost gateway is aborted") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[1]);
    const Xid id = a.begin_with_id();
    world.cut(3);
    testing::wait_until([&] { return b.state(id) == XidState::kAborted; }, "the ID does not end");
    world.mend(3);
    CHECK(a.write_and_commit(1).error().state() == SqlState::kSerializationFailure);
}

TEST_CASE("cluster xids: lost messages leave no ID running") {
    World world(3, hasty());
    world.clock.pause();
    XidClient a(world[3]), b(world[1]);
    world.lose_next_answer = LeaderRequest::kAllocateXid;
    const Xid id = a.begin_with_id();
    CHECK(b.current_xmin() == id);
    world.cut(3);
    REQUIRE(a.finish(a.commit()).ok());
    CHECK(b.state(id) == XidState::kRunning);
    world.mend(3);
    testing::wait_until([&] { return b.state(id) == XidState::kCommitted; }, "the ID does not end");
}

TEST_CASE("cluster xids: a delayed request neither ends nor starts a transaction") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[1]);
    const auto deliver_again = [&] {
        CancelToken never;
        REQUIRE(world[1].cluster->handler().called(3, world.unanswered_request, never).ok());
    };
    world.lose_next_answer = LeaderRequest::kAllocateXid;
    const Xid id = a.begin_with_id();
    REQUIRE(a.put(1, "a").ok());
    deliver_again();
    CHECK(b.state(id) == XidState::kRunning);
    b.begin();
    CHECK(b.try_lock(1, RowLockMode::kUpdate) == LockOutcome::kNotAvailable);
    b.transaction->rollback();
    REQUIRE(a.finish(a.commit()).ok());
    deliver_again();
    const Xid later = b.begin_with_id();
    REQUIRE(b.write_and_commit(2).ok());
    CHECK(b.current_xmin() > later);
}

TEST_CASE("cluster xids: the ID of a lost gateway stays aborted after a failover") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[1]);
    const Xid id = a.begin_with_id();
    world.cut(3);
    testing::wait_until([&] { return b.state(id) == XidState::kAborted; }, "the ID does not end");
    world.mend(3);
    world.elect(2);
    CHECK(a.write_and_commit(1).error().state() == SqlState::kSerializationFailure);
}

TEST_CASE("cluster xids: an ID is running while its commit is retried") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[1]);
    const Xid id = a.begin_with_id();
    CHECK(b.current_xmin() == id);
    world.log.swallow();
    Background commit([&] { return a.write_and_commit(1); });
    testing::wait_until([&] { return world.log.swallowed > 1; }, "the commit is not retried");
    CHECK(b.state(id) == XidState::kRunning);
    world.log.stop_swallowing();
    CHECK(commit.result().ok());
    CHECK(b.state(id) == XidState::kCommitted);
}

TEST_CASE("cluster xids: the log decides the state after 40003") {
    World world(1, hasty());
    XidClient a(world[1]), b(world[1]);
    const Xid id = a.begin_with_id();
    CHECK(b.current_xmin() == id);
    world[1].replica.hold(true);
    const RaftIndex before = world.log.last();
    Background commit([&] { return a.write_and_commit(1); });
    testing::wait_until([&] { return world.log.last() > before; }, "the commit is not proposed");
    a.slot->cancel().cancel(CancelReason::kUserRequest);
    CHECK(commit.result().error().state() == SqlState::kStatementCompletionUnknown);
    CHECK(b.state(id) == XidState::kRunning);
    world[1].replica.hold(false);
    testing::wait_until([&] { return b.state(id) == XidState::kCommitted; }, "the ID does not end");
}

TEST_CASE("cluster xids: a prepared transaction is running under a new leader") {
    World world(3, hasty());
    XidClient a(world[3]), b(world[2]);
    const Xid id = a.begin_with_id();
    PreparedTransaction prepared;
    prepared.hold.id = "p";
    prepared.hold.locks.emplace_back(LockTag{LockClass::kObject, kXidLocks, id},
                                     static_cast<std::uint8_t>(RelationLockMode::kAccessShare));
    REQUIRE(a.finish(a.transaction->prepare(prepared)).ok());
    world.elect(2);
    CHECK(a.current_xmin() == id);
    b.begin();
    REQUIRE(b.transaction->end_prepared(*b.transaction->find_prepared("p").value(), true).ok());
    b.xids().adopt(b.slot->locks(), id, true);
    REQUIRE(b.finish(b.commit()).ok());
    CHECK(a.current_xmin() > id);
}

}  // namespace
}  // namespace aerolith::test_cluster

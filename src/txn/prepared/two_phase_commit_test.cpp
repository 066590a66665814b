#include <doctest/doctest.h>

#include "txn/node/test_cluster.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith::test_cluster {
namespace {

using std::chrono::milliseconds;

Status prepare(Client& client, std::string_view id) {
    PreparedTransaction prepared;
    prepared.hold.id = id;
    return client.transaction->prepare(std::move(prepared));
}

Status end(Client& client, std::string_view id, bool commits) {
    client.begin();
    const std::optional<PreparedTransaction> prepared = TRY(client.transaction->find_prepared(id));
    REQUIRE(prepared);
    TRY(client.transaction->end_prepared(*prepared, commits));
    return client.commit();
}

bool is_locked(Client& client, std::uint32_t number) {
    return client.try_lock(number, RowLockMode::kShare) == LockOutcome::kNotAvailable;
}

TEST_CASE("two phases: a prepared transaction outlives its node and its leader") {
    World world(3, hasty());
    Client a(world[3]), b(world[2]);
    a.begin();
    REQUIRE(a.put(1, "a").ok());
    REQUIRE(a.lock(2, RowLockMode::kKeyShare).ok());
    REQUIRE(prepare(a, "x").ok());
    b.begin();
    CHECK(is_locked(b, 1));
    CHECK(b.lock(3).ok());
    SUBCASE("under the same leader") {}
    SUBCASE("its node is gone") {
        world.cut(3);
        Client c(world[1]);
        c.write(4, "meanwhile");
    }
    SUBCASE("its node and the leader are not what they were") {
        world.cut(3);
        world.elect(2);
    }
    CHECK(is_locked(b, 1));
    CHECK(b.try_lock(2, RowLockMode::kUpdate) == LockOutcome::kNotAvailable);
    CHECK(b.latest(1) == "-");
    REQUIRE(b.commit().ok());
    bool commits = true;
    SUBCASE("and is committed") {}
    SUBCASE("and is rolled back") {
        commits = false;
    }
    REQUIRE(end(b, "x", commits).ok());
    CHECK(b.read(1) == (commits ? "a" : "-"));
    b.begin();
    CHECK(b.lock(1).ok());
    CHECK(b.lock(2).ok());
    CHECK_FALSE(b.transaction->find_prepared("x").value().has_value());
}

TEST_CASE("two phases: what is told of the first reaches the next leader once") {
    World world(3, hasty());
    Client a(world[3]), b(world[2]);
    world.lose_commit_answers = 1;
    a.begin();
    REQUIRE(a.put(1, "a").ok());
    Background preparing([&] { return prepare(a, "x"); });
    while (world.lost_answers == 0) std::this_thread::yield();
    world.cut(1);
    world.elect(2);
    CHECK(preparing.result().ok());
    b.begin();
    CHECK(is_locked(b, 1));
    REQUIRE(b.commit().ok());
    REQUIRE(end(a, "x", true).ok());
    CHECK(b.read(1) == "a");
}

TEST_CASE("two phases: an id is one transaction's at a time") {
    World world(3);
    Client a(world[3]), b(world[2]), c(world[1]);
    a.begin();
    REQUIRE(a.put(1, "a").ok());
    REQUIRE(prepare(a, "x").ok());
    b.begin();
    REQUIRE(b.put(2, "b").ok());
    CHECK(prepare(b, "x").error().state() == SqlState::kDuplicateObject);
    b.begin();
    REQUIRE(b.transaction->find_prepared("x").value().has_value());
    c.begin();
    CHECK(c.lock(2).ok());
    CHECK(c.transaction->find_prepared("x").error().state() ==
          SqlState::kObjectNotInPrerequisiteState);
    REQUIRE(c.commit().ok());
    REQUIRE(b.commit().ok());
    REQUIRE(end(c, "x", true).ok());
    CHECK(c.read(1) == "a");
    CHECK(c.read(2) == "-");
}

TEST_CASE("two phases: a large transaction is kept in pieces") {
    World world(3, hasty(), 4096);
    Client a(world[3]), b(world[2]);
    const std::string row(300'000, 'r');
    a.begin();
    for (std::uint32_t number = 1; number <= 10; ++number) REQUIRE(a.put(number, row).ok());
    REQUIRE(prepare(a, "x").ok());
    world.cut(3);
    world.elect(2);
    REQUIRE(end(b, "x", true).ok());
    for (std::uint32_t number = 1; number <= 10; ++number) CHECK(b.read(number) == row);
}

TEST_CASE("two phases: what a serializable transaction has read stays true until it commits") {
    World world(3, hasty());
    Client a(world[3]), b(world[2]);
    b.write(1, "1");
    b.write(2, "2");
    a.begin(IsolationLevel::kSerializable);
    CHECK(a.get(1) == "1");
    REQUIRE(a.put(2, "a").ok());
    REQUIRE(prepare(a, "x").ok());
    SUBCASE("under the same leader") {}
    SUBCASE("under another") {
        world.cut(3);
        world.elect(2);
    }
    b.begin(IsolationLevel::kSerializable);
    CHECK(b.get(2) == "2");
    REQUIRE(b.put(1, "b").ok());
    SUBCASE("against one that commits") {
        CHECK(b.commit().error().state() == SqlState::kSerializationFailure);
    }
    SUBCASE("against one that is prepared") {
        CHECK(prepare(b, "y").error().state() == SqlState::kSerializationFailure);
    }
    b.begin(IsolationLevel::kSerializable);
    CHECK(b.get(2) == "2");
    REQUIRE(b.put(3, "b").ok());
    SUBCASE("which comes first is known") {
        CHECK(b.commit().ok());
    }
    SUBCASE("which comes first is open") {
        CHECK(prepare(b, "y").error().state() == SqlState::kSerializationFailure);
    }
    REQUIRE(end(b, "x", true).ok());
    CHECK(b.read(2) == "a");
}

TEST_CASE("two phases: who waits for the holders of a table waits for prepared ones") {
    World world(3);
    Client a(world[3]), b(world[1]), c(world[2]);
    a.begin();
    REQUIRE(a.transaction->lock_relation(7, RelationLockMode::kRowExclusive).ok());
    REQUIRE(a.put(1, "a").ok());
    b.begin();
    Background waiter([&] {
        return b.transaction->lock_relation(7, RelationLockMode::kShare, WaitPolicy::kOutwait);
    });
    while (world[1].manager->lock_manager().blockers(b.slot->process_id()).empty())
        std::this_thread::yield();
    REQUIRE(prepare(a, "x").ok());
    CHECK(world[1].manager->lock_manager().blockers(b.slot->process_id()) ==
          std::vector<std::int32_t>{0});
    REQUIRE(end(c, "x", true).ok());
    CHECK(waiter.result().ok());
}

// Locks of rows are kept by it.
TEST_CASE("two phases: the hash of a key is the same in every program") {
    CHECK(LockManager::row_tag("a row's key").low == 4250012568977817852u);
}

}  // namespace
}  // namespace aerolith::test_cluster

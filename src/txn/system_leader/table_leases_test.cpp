#include <doctest/doctest.h>

#include "common/fast_paths.h"
#include "txn/node/test_cluster.h"

namespace aerolith::test_cluster {
namespace {

constexpr Oid kLeasedTable = 30000;

Status lock_weakly(Client& client, Oid table = kLeasedTable) {
    const Transaction::RelationToLock lock{table, RelationLockMode::kRowExclusive};
    TRY(client.transaction->lock_relations({&lock, 1}));
    return {};
}

/// Begins a transaction whose lock on kLeasedTable was granted by its own node.
void begin_under_lease(Client& client) {
    testing::wait_until(
        [&] {
            client.transaction.reset();
            client.begin();
            const std::uint64_t before = hits_of(FastPath::kLockLease);
            REQUIRE(lock_weakly(client).ok());
            return hits_of(FastPath::kLockLease) > before;
        },
        "the node gets no table lease");
}

bool lock_exclusively(Client& client, WaitPolicy policy = WaitPolicy::kBlock) {
    return client.transaction
               ->lock_relation(kLeasedTable, RelationLockMode::kAccessExclusive, policy)
               .value() != LockOutcome::kNotAvailable;
}

TEST_CASE("table lease: a strong lock waits for a leased lock, and later weak locks wait for it") {
    World world(3);
    Client writer(world[2]), ddl(world[3]);
    begin_under_lease(writer);
    SUBCASE("while the lock is unreported") {}
    SUBCASE("after a request has reported it") {
        REQUIRE(writer.put(1, "a").ok());
    }
    SUBCASE("after the reply to that request was lost") {
        world.lose_next_answer = LeaderRequest::kAcquire;
        REQUIRE(writer.put(1, "a").ok());
    }
    SUBCASE("after a later lock was rolled back") {
        const SavepointId savepoint = writer.transaction->savepoint();
        REQUIRE(lock_weakly(writer, kLeasedTable + 1).ok());
        writer.transaction->rollback_to(savepoint);
    }
    SUBCASE("after a failover") {
        world.elect(3);
    }
    SUBCASE("after its node has become the leader") {
        world.elect(2);
    }
    ddl.begin();
    CHECK_FALSE(lock_exclusively(ddl, WaitPolicy::kNoWait));
    Background altering([&] { return lock_exclusively(ddl); });
    await_waiters(world[1], 1);
    REQUIRE(writer.put(2, "b").ok());
    REQUIRE(writer.commit().ok());
    CHECK(altering.result());
    writer.begin();
    Background writing([&] { return lock_weakly(writer); });
    await_waiters(world[1], 1);
    REQUIRE(ddl.commit().ok());
    CHECK(writing.result().ok());
}

TEST_CASE("table lease: a leased lock is listed, and takes part in deadlock detection") {
    World world(3);
    Client writer(world[2]), ddl(world[3]);
    begin_under_lease(writer);
    testing::wait_until([&] { return world[3].cluster->locks().list().size() == 1; },
                        "the lock is not listed");
    ddl.begin();
    REQUIRE(ddl.lock(1).ok());
    ddl.slot->locks().deadlock_timeout = testing::kHangTimeout;
    writer.slot->locks().deadlock_timeout = std::chrono::milliseconds(1);
    begin_under_lease(writer);
    Background altering([&] { return lock_exclusively(ddl); });
    await_waiters(world[1], 1);
    CHECK(writer.lock(1).error().state() == SqlState::kDeadlockDetected);
    writer.transaction->rollback();
    CHECK(altering.result());
}

TEST_CASE("table lease: a node that was cut off can neither commit nor lock under its old lease") {
    World world(3, hasty());
    Client writer(world[2]), later(world[2]), ddl(world[3]);
    begin_under_lease(writer);
    world.cut(2);
    ddl.begin();
    REQUIRE(lock_exclusively(ddl));
    world.mend(2);
    later.begin();
    later.slot->set_lock_timeout(std::chrono::milliseconds(1));
    CHECK_FALSE(lock_weakly(later).ok());
    REQUIRE(ddl.commit().ok());
    ddl.write(9, "the release has been applied");
    REQUIRE(writer.transaction->put(cluster_key(1), "a", PutKind::kInsertNew).ok());
    const Status committed = writer.commit();
    REQUIRE_FALSE(committed.ok());
    CHECK(committed.error().state() == SqlState::kSerializationFailure);
}

TEST_CASE("cluster: a silent node loses its locks only if another node waits for them") {
    ClusterTransactionsOptions options;
    options.times.silence = std::chrono::milliseconds(1);  // FakeNetwork never calls heard()
    World world(3, options);
    Client silent(world[2]), other(world[1]);
    silent.begin();
    REQUIRE(silent.put(1, "silent").ok());
    const int checks = world[1].network.presence_checks;
    testing::wait_until([&] { return world[1].network.presence_checks > checks + 3; },
                        "the leader does not check the nodes");
    REQUIRE(silent.put(2, "silent").ok());
    other.write(1, "other");
    CHECK_FALSE(silent.commit().ok());
    CHECK(silent.read(1) == "other");
}

TEST_CASE("cluster: a shared snapshot request misses no acknowledged commit") {
    constexpr int kCommits = 100;
    World world(2);
    std::atomic<int> acknowledged{0}, stale{0};
    Client writer(world[1]);
    writer.write(1, "0");
    std::vector<std::jthread> readers;
    for (int i = 0; i < 6; ++i)
        readers.emplace_back([&] {
            Client reader(world[2]);
            reader.begin();
            for (int read = 0; read < kCommits; ++read) {
                const int before = acknowledged;
                stale += std::stoi(reader.get(1)) < before;
            }
        });
    for (int i = 1; i <= kCommits; acknowledged = i++) writer.write(1, std::to_string(i));
    readers.clear();
    CHECK(stale == 0);
}

}  // namespace
}  // namespace aerolith::test_cluster

#include <doctest/doctest.h>

#include "common/fast_paths.h"
#include "txn/leader/test_cluster.h"

namespace aerolith {
namespace {

/// Locks the rows [first, last) one by one, and returns how many of them were locked under a lease.
std::uint64_t lock_one_by_one(test_cluster::Client& client, int first, int last) {
    const std::uint64_t before = hits_of(FastPath::kLockLease);
    for (int row = first; row < last; ++row) REQUIRE(client.put(row, "leased").ok());
    return hits_of(FastPath::kLockLease) - before;
}

bool can_lock(test_cluster::Client& client, int row) {
    return client.lock(row, RowLockMode::kUpdate, WaitPolicy::kNoWait).value() !=
           LockOutcome::kNotAvailable;
}

TEST_CASE("lease: other transactions find exactly the rows locked that the holder has locked") {
    test_cluster::World world(3);
    test_cluster::Client holder(world[2]), other(world[3]);
    holder.begin();
    other.begin();
    CHECK(lock_one_by_one(holder, 0, 50) > 40);
    const SavepointId savepoint = holder.transaction->savepoint();
    CHECK(lock_one_by_one(holder, 50, 100) == 50);
    int end = 100;
    SUBCASE("while the lease is in use") {}
    SUBCASE("after more rows than one lease covers") {
        lock_one_by_one(holder, 100, end = 5000);
    }
    SUBCASE("after a rollback to a savepoint") {
        holder.transaction->rollback_to(savepoint);
        end = 50;
    }
    SUBCASE("after a failover") {
        world.elect(3);
    }
    CHECK_FALSE(can_lock(other, end - 1));
    CHECK_FALSE(can_lock(other, 20));
    CHECK(other.lock(end).ok());
    CHECK_FALSE(can_lock(holder, end));
    REQUIRE(holder.commit().ok());
    CHECK(other.lock(end - 1).ok());
    CHECK(other.latest(end - 1) == "leased");
}

TEST_CASE("lease: an index is not leased while another transaction has locked one of its rows") {
    test_cluster::World world(3);
    test_cluster::Client loop(world[2]), other(world[3]);
    loop.begin();
    other.begin();
    REQUIRE(other.lock(1000).ok());
    CHECK(lock_one_by_one(loop, 0, 50) == 0);
    CHECK_FALSE(can_lock(loop, 1000));
}

}  // namespace
}  // namespace aerolith

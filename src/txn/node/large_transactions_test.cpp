// Transactions that come to the leader in pieces.
#include <doctest/doctest.h>

#include "cluster/state/state_names.h"
#include "txn/node/test_cluster.h"

namespace aerolith::test_cluster {
namespace {

constexpr std::size_t kPartBytes = 100;
constexpr std::uint32_t kRows = 40;

/// Some are longer than a part.
std::string row(std::uint32_t number) {
    return std::string(number % 7 == 0 ? 5 * kPartBytes : 20, static_cast<char>('a' + number % 26));
}

void write_much(Client& client, IsolationLevel isolation = IsolationLevel::kReadCommitted) {
    client.begin(isolation);
    for (std::uint32_t number = 0; number < kRows; ++number)
        REQUIRE(client.put(number, row(number)).ok());
}

void check_written(Node& node) {
    Client client(node);
    client.begin();
    for (std::uint32_t number = 0; number < kRows; ++number)
        CHECK(client.get(number) == row(number));
}

std::size_t parts_at(Node& node) {
    std::size_t count = 0;
    const std::string prefix = state_names::group_record(kSystemGroup, {});
    auto each = node.store.iterate_state(prefix);
    for (each->seek(prefix); each->valid(); each->next()) ++count;
    return count;
}

void await_no_parts(World& world) {
    for (auto& node : world.nodes) {
        REQUIRE(testing::eventually([&] { return parts_at(*node) == 0; }));
    }
}

void await_parts(Node& leader, std::size_t count) {
    while (leader.replica.parts < count) std::this_thread::yield();
}

TEST_CASE("large transactions: all of it is there at once, wherever it was written") {
    for (RaftNode node : {1, 2}) {
        World world(3, {}, kPartBytes);
        Client writer(world[node]), reader(world[3]);
        write_much(writer);
        CHECK(reader.read(0) == "-");
        REQUIRE(writer.commit().ok());
        CHECK(world[1].replica.parts > 12);
        for (auto& each : world.nodes) check_written(*each);
        await_no_parts(world);
    }
}

TEST_CASE("large transactions: a new leader gets it from the beginning") {
    World world(3, hasty(), kPartBytes);
    Client writer(world[3]);
    write_much(writer);
    world[1].replica.max_parts = 12;
    Background committing([&] { return writer.commit(); });
    await_parts(world[1], 12);
    CHECK(parts_at(world[1]) > 0);
    SUBCASE("told by the old one") {
        world.elect(2);
    }
    SUBCASE("that is gone") {
        world.cut(1);
        world.elect(2);
    }
    CHECK(committing.result().ok());
    check_written(world[2]);
    await_no_parts(world);
}

TEST_CASE("large transactions: what was cancelled on its way, or is lost, leaves nothing") {
    World world(3, hasty(), kPartBytes);
    Client writer(world[3]), other(world[2]);
    write_much(writer);
    world[1].replica.max_parts = 12;
    Background committing([&] { return writer.commit(); });
    await_parts(world[1], 12);
    SUBCASE("cancelled") {
        writer.slot->cancel().cancel(CancelReason::kStatementTimeout);
        CHECK(committing.result().error().message() ==
              "canceling statement due to statement timeout");
        writer.slot->cancel().clear_statement();
    }
    SUBCASE("its node is gone") {
        world.cut(3);
        other.begin();
        CHECK(other.lock(1).ok());
        other.transaction->rollback();
        world[1].replica.max_parts = SIZE_MAX;
        world.mend(3);
        CHECK(committing.result().error().state() == SqlState::kSerializationFailure);
    }
    world[1].replica.max_parts = SIZE_MAX;
    CHECK(other.read(0) == "-");
    await_no_parts(world);
    write_much(writer);
    CHECK(writer.commit().ok());
    check_written(world[2]);
}

TEST_CASE("large transactions: one whose answer was lost is committed once") {
    World world(3, hasty(), kPartBytes);
    Client writer(world[3]), other(world[2]);
    write_much(writer);
    world.lose_commit_answers = 1;
    Background committing([&] { return writer.commit(); });
    while (world.lost_answers == 0) std::this_thread::yield();
    const std::size_t parts = world[1].replica.parts;
    const RaftIndex last = world.log.last();
    SUBCASE("by asking the same leader again") {
        world.lose_commit_answers = 0;
    }
    SUBCASE("after the leader has gone") {
        world.cut(1);
        world.elect(2);
    }
    CHECK(committing.result().ok());
    CHECK(world.log.last() == last);
    CHECK(world[1].replica.parts + world[2].replica.parts == parts);
    other.write(1, "later");
    CHECK(other.read(1) == "later");
}

TEST_CASE("large transactions: who read what it writes is told") {
    World world(3, {}, kPartBytes);
    Client writer(world[2]), reader(world[3]);
    reader.begin(IsolationLevel::kSerializable);
    CHECK(reader.get(kRows - 1) == "-");
    write_much(writer, IsolationLevel::kSerializable);
    CHECK(writer.get(kRows) == "-");
    REQUIRE(writer.commit().ok());
    REQUIRE(reader.put(kRows, "r").ok());
    CHECK(reader.commit().error().state() == SqlState::kSerializationFailure);
}

}  // namespace
}  // namespace aerolith::test_cluster

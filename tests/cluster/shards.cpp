// cluster_shards <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <chrono>
#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;

void await_leaders(Cluster& cluster) {
    for (int node = 1; node <= kNodes; ++node)
        await(cluster, node, "SELECT count(*) FROM aerolith.shards WHERE leader IS NULL", "0");
}

void split_where_told(Cluster& cluster) {
    (void)scalar(cluster, 2, "CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL)");
    (void)scalar(cluster, 3, "ALTER TABLE account SPLIT AT VALUES (100), (200), (200)");
    for (int node = 1; node <= kNodes; ++node)
        await(cluster, node,
              "SELECT count(*) FROM aerolith.shards WHERE relation = 'account'::regclass", "3");
    (void)scalar(cluster, 1, "INSERT INTO account SELECT n, 100 FROM generate_series(1, 300) n");
    await_leaders(cluster);
    for (int node = 1; node <= kNodes; ++node)
        (void)scalar(cluster, node,
                     "UPDATE account SET balance = balance + CASE WHEN id < 150 THEN -1 ELSE 1 END "
                     "WHERE id <> 150 AND id <> 300");
    expect_everywhere(cluster, "SELECT sum(balance) || ' ' || min(balance) FROM account",
                      "30000 97");
    std::printf("a table in three shards\n");
}

/// What compresses badly: 2 kB that depend on the id.
constexpr const char* kPad =
    "(SELECT string_agg(md5(id::text || '/' || i), '') FROM generate_series(1, 64) i)";

/// A transaction of several parts, and shards that grow too large.
void split_by_size(Cluster& cluster) {
    (void)scalar(cluster, 1, "CREATE TABLE wide (id int PRIMARY KEY, pad text)");
    (void)scalar(
        cluster, 2,
        fmt::format("INSERT INTO wide SELECT id, {} FROM generate_series(1, 10000) id", kPad));
    await(cluster, 3, "SELECT count(*) > 4 FROM aerolith.shards WHERE relation = 'wide'::regclass",
          "t");
    expect(scalar(cluster, 3,
                  "SELECT count(DISTINCT consensus_group) FROM aerolith.shards WHERE relation = "
                  "'wide'::regclass") == "1",
           "commits to a table that has grown take a second round");
    (void)scalar(cluster, 3, "UPDATE wide SET pad = reverse(pad) WHERE id % 2 = 0");
    expect_everywhere(cluster,
                      fmt::format("SELECT count(*) FROM wide WHERE pad = CASE WHEN id % 2 = 0 THEN "
                                  "reverse({0}) ELSE {0} END",
                                  kPad),
                      "10000");
    std::printf("%s shards after a load\n",
                scalar(cluster, 1, "SELECT count(*) FROM aerolith.shards").c_str());
}

/// The middle of their shard lies in what was dropped between them.
void split_around_dropped(Cluster& cluster) {
    const auto load = [](const char* table, int rows) {
        return fmt::format("INSERT INTO {} SELECT id, {} FROM generate_series(1, {}) id;", table,
                           kPad, rows);
    };
    for (const char* table : {"head", "gone", "tail"})
        (void)scalar(cluster, 1,
                     fmt::format("CREATE TABLE {} (id int PRIMARY KEY, pad text)", table));
    (void)scalar(cluster, 1, load("gone", 600));
    (void)scalar(cluster, 1, "DROP TABLE gone");
    (void)scalar(cluster, 1, load("head", 700) + load("tail", 700));
    await(cluster, 1, "SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'shard split'", "t");
    std::printf("a shard with a dropped table in its middle in two\n");
}

const std::string kGroups =
    "(SELECT string_agg(consensus_group::text, ' ' ORDER BY start_key) FROM aerolith.shards WHERE "
    "relation = '{}'::regclass)";
const std::string kTogether = "SELECT " + fmt::format(fmt::runtime(kGroups), "event") + " = " +
                              fmt::format(fmt::runtime(kGroups), "tag");

/// Two tables whose rows lie by hash, equal keys in the same group.
void create_hashed(Cluster& cluster) {
    for (const char* table : {"event (id bigint PRIMARY KEY, n int, pad text) WITH (",
                              "tag (id bigint PRIMARY KEY, n int) WITH (colocated_with = event, "})
        (void)scalar(cluster, 2,
                     fmt::format("CREATE TABLE {}sharding = 'hash', shards = 4)", table));
    for (int node = 1; node <= kNodes; ++node) await(cluster, node, kTogether, "t");
    await_leaders(cluster);
}

/// Shards of tables that share groups are cut together, though only one of them is large.
void split_colocated_by_size(Cluster& cluster) {
    create_hashed(cluster);
    (void)scalar(
        cluster, 1,
        fmt::format("INSERT INTO event SELECT id, 0, {} FROM generate_series(1, 8000) id", kPad));
    (void)scalar(cluster, 1, "INSERT INTO tag SELECT id FROM event");
    await(cluster, 3, "SELECT count(*) > 6 FROM aerolith.shards WHERE relation = 'event'::regclass",
          "t");
    await(cluster, 3, kTogether, "t");
    expect_everywhere(cluster, "SELECT count(*) FROM event JOIN tag USING (id)", "8000");
    (void)scalar(cluster, 2, "DROP TABLE event, tag");
}

std::string shards_of(const std::string& table) {
    return fmt::format("SELECT count(*) FROM aerolith.shards WHERE relation = '{}'::regclass",
                       table);
}

/// The rows of the table that was just dropped are still there, while the leader looks at all sizes three times.
void stay_merged(Cluster& cluster) {
    for (const char* table : {"one", "two", "three"}) {
        (void)scalar(
            cluster, 1,
            fmt::format("CREATE TABLE {} AS SELECT id, {} FROM generate_series(1, 8000) id", table,
                        kPad));
        await(cluster, 1, "SELECT (" + shards_of(table) + ") > 0", "t");
    }
    expect(scalar(cluster, 1,
                  "SELECT count(*) <= 1 FROM aerolith.jobs WHERE target = 'dropped tables' AND "
                  "state = 'done'") == "t",
           "what was dropped is split and merged again and again");
}

void spread_by_hash(Cluster& cluster) {
    create_hashed(cluster);
    for (int batch = 0; batch < 30; ++batch)
        (void)scalar(cluster, batch % kNodes + 1,
                     fmt::format("BEGIN; INSERT INTO event SELECT {0} + i, 1 FROM "
                                 "generate_series(1, 100) i; INSERT INTO tag SELECT id, n FROM "
                                 "event WHERE id > {0}; COMMIT",
                                 batch * 100));
    expect_everywhere(
        cluster,
        "SELECT count(DISTINCT consensus_group) FROM aerolith.raft_groups JOIN aerolith.shards "
        "USING (consensus_group) WHERE relation = 'event'::regclass AND last_index >= 30",
        "4");
    const int leader = std::stoi(scalar(
        cluster, 1, "SELECT max(leader) FROM aerolith.shards WHERE relation = 'event'::regclass"));
    cluster.signal(leader, SIGKILL);
    for (int i = 0; i < 10; ++i)
        (void)scalar(cluster, leader % kNodes + 1,
                     "BEGIN; UPDATE event SET n = n + 1 WHERE id % 3 = 0; UPDATE tag SET n = "
                     "event.n FROM event WHERE event.id = tag.id; COMMIT");
    cluster.start(leader);
    cluster.wait_until_it_answers(leader);
    const std::string sums =
        "SELECT sum(event.n) || ' ' || sum(tag.n) FROM event JOIN tag USING (id)";
    expect_everywhere(cluster, sums, "13000 13000");

    (void)scalar(cluster, 1, "ALTER TABLE tag SPLIT INTO 8");
    for (int node = 1; node <= kNodes; ++node) {
        await(cluster, node, kTogether, "t");
        await(cluster, node,
              "SELECT count(*) FROM aerolith.shards WHERE relation = 'event'::regclass", "8");
    }
    expect_everywhere(cluster, sums, "13000 13000");
    (void)scalar(cluster, 3, "UPDATE event SET n = n + 1 WHERE id IN (7, 3000)");
    (void)scalar(cluster, 3, "TRUNCATE tag");
    (void)scalar(cluster, 1, "INSERT INTO tag SELECT id, n FROM event");
    for (int node = 1; node <= kNodes; ++node) await(cluster, node, kTogether, "t");
    expect_everywhere(cluster, sums, "13002 13002");
    (void)scalar(cluster, 2, "DROP TABLE event");
    (void)scalar(cluster, 2, "DELETE FROM tag WHERE n = 1");
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(n) FROM tag", "1001 11003");
    std::printf("two tables by hash\n");
}

/// Shards become fewer while a node is away that has yet to apply what was written to them.
void merge(Cluster& cluster) {
    create_hashed(cluster);
    (void)scalar(
        cluster, 2,
        "CREATE TABLE unrelated (id bigint PRIMARY KEY) WITH (sharding = 'hash', shards = 4)");
    const std::string groups = scalar(cluster, 1, "SELECT count(*) FROM aerolith.raft_groups");
    cluster.signal(3, SIGKILL);
    for (int left = 4; left > 0; --left) {
        (void)scalar(cluster, 2, fmt::format("ALTER TABLE tag MERGE INTO {}", left));
        (void)scalar(cluster, 1,
                     fmt::format("INSERT INTO event SELECT {} * 100 + i FROM generate_series(1, "
                                 "100) i",
                                 left));
        (void)scalar(cluster, 1, "INSERT INTO tag SELECT id FROM event ON CONFLICT DO NOTHING");
        expect(scalar(cluster, 2, shards_of("event")) == std::to_string(left), "not merged");
    }
    expect(scalar(cluster, 2, shards_of("unrelated")) == "4", "an unrelated table was merged");
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    expect_everywhere(cluster, "SELECT count(*) FROM event JOIN tag USING (id)", "400");
    (void)scalar(cluster, 3, "ALTER TABLE event SPLIT INTO 4");
    for (int node = 1; node <= kNodes; ++node) await(cluster, node, kTogether, "t");
    expect_everywhere(cluster, "SELECT count(*) FROM aerolith.raft_groups", groups);
    const std::string all = "SELECT count(*) FROM aerolith.shards";
    const int before = std::stoi(scalar(cluster, 1, all));
    (void)scalar(cluster, 2, "DROP TABLE event, tag");
    for (int node = 1; node <= kNodes; ++node)
        await(cluster, node, fmt::format("SELECT count(*) <= {} FROM aerolith.shards", before - 8),
              "t");
    std::printf("shards merged while a node was away\n");
}

/// All writes go to one shard, which is small.
void split_by_load(Cluster& cluster) {
    (void)scalar(cluster, 1, "CREATE TABLE busy (id int PRIMARY KEY, n int)");
    (void)scalar(cluster, 1, "INSERT INTO busy SELECT id, 0 FROM generate_series(1, 5000) id");
    int round = 0;
    wait_until(
        [&] {
            (void)scalar(cluster, 1,
                         fmt::format("UPDATE busy SET n = n + 1 WHERE id % 50 = {}", round++ % 50));
            return scalar(cluster, 2, shards_of("busy")) != "0";
        },
        "a busy shard stays whole");
    await(cluster, 3,
          "SELECT count(*) > 0 FROM aerolith.jobs WHERE target LIKE 'shard % for its writes'", "t");
    std::printf("a busy shard in two\n");
}

void restart(Cluster& cluster, const std::vector<int>& nodes) {
    for (int node : nodes) cluster.signal(node, SIGKILL);
    for (int node : nodes) cluster.start(node);
    for (int node : nodes) cluster.wait_until_it_answers(node);
}

void survive(Cluster& cluster) {
    restart(cluster, {1, 2, 3});
    await_leaders(cluster);
    expect_everywhere(cluster, "SELECT count(*) FROM wide", "10000");
    for (int node = 1; node <= kNodes; ++node) {
        const int other = node % kNodes + 1;
        cluster.signal(node, SIGKILL);
        for (int i = 0; i < 20; ++i)
            (void)scalar(cluster, other, "UPDATE account SET balance = balance + 1");
        (void)scalar(cluster, other, "UPDATE wide SET pad = '' WHERE id % 3 = 0");
        cluster.start(node);
        cluster.wait_until_it_answers(node);
        expect_everywhere(cluster, "SELECT sum(balance) FROM account",
                          std::to_string(30000 + node * 20 * 300));
        expect_everywhere(cluster, "SELECT count(*) FROM wide WHERE pad = ''", "3333");
    }
    std::printf("each node missed some and caught up\n");
}

void show_groups(Cluster& cluster) {
    for (int node = 1; node <= kNodes; ++node) {
        auto connection = Connection::open(cluster.conninfo(node));
        if (!connection) continue;
        for (const char* table : {"raft_groups", "shards"}) {
            const Answer answer =
                connection->execute(fmt::format("SELECT r::text FROM aerolith.{} r", table));
            for (const auto& row : answer.rows)
                std::printf("node %d: %s %s\n", node, table, row[0].value_or("").c_str());
        }
    }
}

void run(const std::string& binary, const std::vector<std::string>& options,
         const std::vector<void (*)(Cluster&)>& stories) {
    Cluster cluster(binary, kNodes, options);
    try {
        for (const auto& story : stories) story(cluster);
    } catch (const std::exception&) {
        show_groups(cluster);
        throw;
    }
}

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    try {
        run(binary, {"--shard-size", "2MB"},
            {split_where_told, split_by_size, split_colocated_by_size, stay_merged, survive});
        run(binary, {"--shard-size", "2MB"}, {split_around_dropped, merge});
        run(binary, {"--commit-groups=4"}, {split_where_told, merge, spread_by_hash});
        run(binary, {"--shard-writes", "100"}, {split_by_load});
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
    return 0;
}

// cluster_places <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <atomic>
#include <cstdio>
#include <thread>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;
constexpr int kAccounts = 2000;

const std::string kHolders =
    "SELECT count(DISTINCT node) FROM aerolith.row_places WHERE relation = '{}'::regclass AND "
    "state = 'complete'";

std::string holders_of(const std::string& table) {
    return fmt::format(fmt::runtime(kHolders), table);
}

/// Moves money about until it is told to stop; a transaction that is refused is made again.
class Transfers {
  public:
    explicit Transfers(Cluster& cluster) : thread_([this, &cluster] { run(cluster); }) {}
    ~Transfers() { stop(); }
    int made() const { return made_; }
    int stop() {
        over_.store(true);
        if (thread_.joinable()) thread_.join();
        return made_;
    }

  private:
    void run(Cluster& cluster) {
        std::string problem;
        auto connection = Connection::open(cluster.conninfo(2), &problem);
        for (int id = 1; connection && !over_.load(); id = id % (kAccounts - 1) + 1) {
            const Answer answer = connection->execute(fmt::format(
                "UPDATE account SET balance = balance + CASE id WHEN {0} THEN -1 ELSE 1 "
                "END WHERE id IN ({0}, {0} + 1)",
                id));
            made_ += answer.ok();
        }
    }

    std::atomic<bool> over_{false};
    std::atomic<int> made_{0};
    std::thread thread_;
};

void fill_tables(Cluster& cluster) {
    for (int node = 1; node <= kNodes; ++node) {
        (void)scalar(cluster, node,
                     fmt::format("CREATE TABLE part{0} (id int PRIMARY KEY, word text UNIQUE) WITH "
                                 "(replicas = 1)",
                                 node));
        (void)scalar(cluster, node % kNodes + 1,
                     fmt::format("INSERT INTO part{} SELECT n, 'word ' || n FROM "
                                 "generate_series(1, 5000) n",
                                 node));
    }
    (void)scalar(cluster, 1,
                 "CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL) WITH (replicas = "
                 "1)");
    (void)scalar(
        cluster, 2,
        fmt::format("INSERT INTO account SELECT n, 100 FROM generate_series(1, {}) n", kAccounts));
    expect(scalar(cluster, 1, "SELECT count(DISTINCT node) FROM aerolith.row_places") == "3",
           "rows lie at three nodes");
    expect_everywhere(cluster,
                      "SELECT count(*) || ' ' || sum(a.id) FROM part1 a JOIN part2 b USING (word) "
                      "JOIN part3 c ON c.id = b.id",
                      "5000 12502500");
    expect_everywhere(cluster, "SELECT word FROM part2 WHERE id = 4711", "word 4711");
    expect_everywhere(cluster, "SELECT id FROM part3 ORDER BY id DESC LIMIT 1", "5000");
    std::printf("tables with their rows at one node each\n");
}

/// Rows that a join looks up one by one come from other nodes many at a time, and what the
/// transaction itself has written is among them.
void look_up(Cluster& cluster) {
    const std::string by_key =
        "SELECT count(*) || ' ' || sum(b.id) FROM part1 a JOIN part2 b ON "
        "b.id = a.id * 2 WHERE a.id < 30";
    expect_everywhere(cluster, by_key, "29 870");
    expect_everywhere(
        cluster,
        "SELECT count(*) || ' ' || sum(c.id) FROM part1 a LEFT JOIN part3 c ON c.word "
        "= 'word ' || a.id * 200 WHERE a.id <= 30",
        "30 65000");
    // The row whose key cannot be computed is never come to. A hash table would need it.
    expect_everywhere(cluster,
                      "SET enable_hashjoin = off; SELECT b.id FROM (VALUES (1), (3)) a (id) JOIN "
                      "part2 b ON b.id = 10 / (3 - "
                      "a.id) LIMIT 1",
                      "5");
    for (int node = 1; node <= kNodes; ++node) {
        std::string problem;
        auto connection = Connection::open(cluster.conninfo(node), &problem);
        expect(connection != nullptr, problem);
        for (const char* change :
             {"BEGIN", "DELETE FROM part2 WHERE id = 10",
              "UPDATE part2 SET id = 100000 WHERE id = 20", "INSERT INTO part1 VALUES (-1, 'new')",
              "INSERT INTO part2 VALUES (-2, 'new')"})
            expect(connection->execute(change).ok(), change);
        const Answer answer = connection->execute(by_key);
        expect(answer.ok() && answer.rows[0][0] == "28 838",
               "a transaction does not see what it wrote: " + answer.summary());
    }
    std::printf("joins look up rows of other nodes\n");
}

/// Nobody waits or fails while rows come to more nodes, and then one of these may go.
void replicate_under_load(Cluster& cluster) {
    Transfers transfers(cluster);
    wait_until([&] { return transfers.made() > 0; }, "no transfer was made");
    (void)scalar(cluster, 3, "ALTER TABLE account SET (replicas = 2)");
    await(cluster, 1, holders_of("account"), "2");
    (void)scalar(cluster, 3, "ALTER TABLE account SPLIT AT VALUES (700), (1400)");
    await(cluster, 1, holders_of("account"), "3");
    const int made = transfers.stop();
    const std::string sum = std::to_string(kAccounts * 100);
    expect_everywhere(cluster, "SELECT sum(balance) FROM account", sum);
    std::printf("%d transfers while rows came to other nodes\n", made);
    cluster.signal(3, SIGKILL);
    for (int node = 1; node <= 2; ++node)
        await(cluster, node, "SELECT sum(balance) FROM account", sum);
    (void)scalar(cluster, 1, "UPDATE account SET balance = balance + 1");
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    expect_everywhere(cluster, "SELECT sum(balance) FROM account", std::to_string(kAccounts * 101));
    std::printf("and went on without one of them\n");
}

/// Nodes that have the same rows sign the same digests of them.
void take_digests(Cluster& cluster) {
    const std::string index = scalar(cluster, 2, "SELECT aerolith.take_digests()");
    await(cluster, 1, "SELECT count(DISTINCT node) FROM aerolith.digests WHERE index = " + index,
          "3");
    expect_everywhere(cluster,
                      "SELECT count(*) >= 6 AND bool_and(agrees) FROM aerolith.digest_buckets "
                      "WHERE relation = 'account'::regclass AND index = " +
                          index,
                      "t");
    expect_everywhere(cluster,
                      "SELECT count(*) || ' ' || count(agrees) FROM aerolith.digest_buckets WHERE "
                      "relation = 'part3'::regclass AND index = " +
                          index,
                      "2 0");  // its rows and its large values
    std::printf("digests of rows that two nodes have are the same\n");
}

void drain(Cluster& cluster) {
    std::string problem;
    auto connection = Connection::open(cluster.conninfo(1), &problem);
    expect(connection != nullptr, problem);
    const Answer refused = connection->execute("SELECT aerolith.check_stop(2)");
    expect(!refused.ok() && refused.summary().find("cannot be stopped") != std::string::npos,
           "a node with the only copy of rows may stop: " + refused.summary());
    (void)scalar(cluster, 1, "ALTER NODE 2 DRAIN");
    await(cluster, 1, "SELECT count(*) FROM aerolith.row_places WHERE node = 2", "0");
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(id) FROM part2", "5000 12502500");
    (void)scalar(cluster, 1, "ALTER NODE 2 RESUME");
    (void)scalar(cluster, 1, "ALTER TABLE part1 RESET (replicas)");
    await(cluster, 1, "SELECT count(*) FROM aerolith.row_places WHERE relation = 'part1'::regclass",
          "0");
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(id) FROM part1", "5000 12502500");
    std::printf("a node that drains gives its rows away\n");
}

std::string nodes_of(const std::string& table) {
    return fmt::format(
        "SELECT string_agg(node::text, ',' ORDER BY node) FROM (SELECT DISTINCT node "
        "FROM aerolith.row_places WHERE relation = '{}'::regclass) t",
        table);
}

void refused(Cluster& cluster, const std::string& query, const std::string& words) {
    std::string problem;
    auto connection = Connection::open(cluster.conninfo(1), &problem);
    expect(connection != nullptr, problem);
    const Answer answer = connection->execute(query);
    expect(answer.sqlstate == "55000" && answer.summary().find(words) != std::string::npos,
           query + ": " + answer.summary());
}

/// Nodes 1 and 2 are in one region, 3 is in another.
/// Each node shows what it has applied.
void await_everywhere(Cluster& cluster, const std::string& query, const std::string& wanted) {
    for (int node = 1; node <= kNodes; ++node) await(cluster, node, query, wanted);
}

void obey_labels(Cluster& cluster) {
    (void)scalar(cluster, 1, "ALTER NODE 1 SET (region = 'eu', zone = a, disk = ssd)");
    (void)scalar(cluster, 1, "ALTER NODE 1 RESET (disk)");
    (void)scalar(cluster, 2, "SELECT aerolith.label_node(2, 'region=eu,zone=b')");
    (void)scalar(cluster, 3, "ALTER NODE 3 SET (region = us)");
    await_everywhere(cluster, "SELECT string_agg(labels, ' ' ORDER BY node) FROM aerolith.nodes",
                     "region=eu,zone=a region=eu,zone=b region=us");
    refused(cluster, "CREATE TABLE nowhere (id int) WITH (placement = 'region=asia')",
            "too few nodes have the labels \"region=asia\"");
    refused(cluster, "CREATE TABLE nowhere (id int) WITH (replicas = 2, placement = 'region=us')",
            "too few nodes have the labels \"region=us\"");
    (void)scalar(cluster, 3,
                 "CREATE TABLE local (id int PRIMARY KEY, word text UNIQUE) WITH "
                 "(placement = 'region=eu')");
    (void)scalar(cluster, 3,
                 "INSERT INTO local SELECT n, 'word ' || n FROM generate_series(1, 5000) n");
    expect(scalar(cluster, 3, nodes_of("local")) == "1,2", "the table is not where it is to be");
    (void)scalar(cluster, 1, "ALTER TABLE local SPLIT AT VALUES (1)");
    const std::string last = scalar(
        cluster, 1, "SELECT max(shard_id) FROM aerolith.shards WHERE relation = 'local'::regclass");
    refused(cluster, fmt::format("ALTER SHARD {} MOVE REPLICA FROM NODE 1 TO NODE 3", last),
            "cannot move these rows to node 3");
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(id) FROM local", "5000 12502500");
    (void)scalar(cluster, 1, "ALTER TABLE local SET (placement = 'region=us')");
    await(cluster, 1, nodes_of("local"), "3");
    (void)scalar(cluster, 1, "ALTER NODE 3 RESET (region)");
    (void)scalar(cluster, 2, "ALTER NODE 2 SET (region = us)");
    await(cluster, 1, nodes_of("local"), "2");
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(id) FROM local", "5000 12502500");
    std::printf("rows are at nodes with the labels that they ask for\n");
}

void spread(Cluster& cluster) {
    cluster.signal(3, SIGKILL);
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    await_everywhere(cluster, "SELECT labels FROM aerolith.nodes WHERE node = 2",
                     "region=us,zone=b");
    (void)scalar(cluster, 1, "ALTER NODE 2 SET (region = eu)");
    (void)scalar(cluster, 1, "ALTER NODE 3 SET (region = us)");
    (void)scalar(cluster, 1, "ALTER DATABASE postgres SET aerolith.default_replicas = 2");
    for (int number = 1; number <= 4; ++number)
        (void)scalar(cluster, 2, fmt::format("CREATE TABLE apart{} (id int PRIMARY KEY)", number));
    for (int number = 1; number <= 4; ++number)
        await(cluster, 1,
              fmt::format("SELECT count(*) FROM ({}) t (n) WHERE n IN ('1,3', '2,3')",
                          nodes_of(fmt::format("apart{}", number))),
              "1");
    (void)scalar(cluster, 1, "ALTER DATABASE postgres RESET aerolith.default_replicas");
    std::printf("two copies are in two regions\n");
}

void run(const std::string& binary) {
    Cluster cluster(binary, kNodes, {"--commit-groups=1"});
    fill_tables(cluster);
    look_up(cluster);
    replicate_under_load(cluster);
    take_digests(cluster);
    drain(cluster);
    obey_labels(cluster);
    spread(cluster);
    for (int node = 1; node <= kNodes; ++node) cluster.expect_running(node);
}

}  // namespace

int main(int argc, char** argv) {
    return argc == 2 ? run_test([&] { run(argv[1]); }) : 2;
}

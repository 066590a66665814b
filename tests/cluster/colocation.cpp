// cluster_colocation <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>

#include "harness/cluster_queries.h"

using namespace aerolith::testing;

namespace {

/// The nodes of each shard of each table, without its large values.
constexpr const char* kLayoutView =
    "CREATE VIEW layout AS SELECT relation::text, substr(start_key, 5) slot, "
    "array_agg(node ORDER BY node) nodes FROM (SELECT *, rank() OVER (PARTITION BY relation "
    "ORDER BY substr(start_key, 1, 4)) FROM aerolith.row_places) p WHERE rank = 1 GROUP BY 1, 2";
/// The number of slot ranges whose tables are on different nodes, and the replicas of "orders" per node.
const std::string kSpread =
    "SELECT (SELECT count(DISTINCT (slot, nodes)) - count(DISTINCT slot) "
    "FROM layout WHERE relation IN ('tenant', 'orders')) || ' apart; ' || (SELECT "
    "string_agg(n::text, ' ' ORDER BY n) FROM "
    "(SELECT count(*) n FROM layout, unnest(nodes) node WHERE relation = 'orders' GROUP BY node) "
    "t)";
const std::string kJoin = "SELECT count(*) FROM tenant t JOIN orders o ON o.tenant = t.id";

/// Runs the statements at the leader, which has applied the placement when they return.
void expect_spread_after(Cluster& cluster, const std::string& statements,
                         const std::string& wanted) {
    const int leader = cluster.await_leader(1);
    (void)scalar(cluster, leader, statements);
    const std::string spread = scalar(cluster, leader, kSpread);
    expect(spread == wanted, statements + ": " + spread);
}

void create_tables(Cluster& cluster) {
    (void)scalar(cluster, 1, kLayoutView);
    expect_spread_after(
        cluster,
        "CREATE TABLE tenant (id int PRIMARY KEY) WITH (sharding = hash, shards = 6, replicas = 2);"
        "CREATE TABLE orders (tenant int, id int, PRIMARY KEY (tenant, id)) "
        "WITH (sharding = hash, hash_columns = 1, colocated_with = tenant, replicas = 2)",
        "0 apart; 4 4 4");
    (void)scalar(
        cluster, 1,
        "CREATE TABLE ranged (id int PRIMARY KEY) WITH (replicas = 1);"
        "CREATE TABLE beside (id int PRIMARY KEY) WITH (replicas = 1, colocated_with = ranged)");
    (void)scalar(cluster, 2, "TRUNCATE orders, ranged");
    await(cluster, 2,
          "SELECT count(*) || ' ' || count(DISTINCT nodes) FROM layout "
          "WHERE relation IN ('ranged', 'beside')",
          "2 1");
    (void)scalar(cluster, 3,
                 "INSERT INTO tenant SELECT generate_series(1, 40);"
                 "INSERT INTO orders SELECT id, generate_series(1, 25) FROM tenant");
    std::printf("new tables are spread and colocated\n");
}

void grow_and_shrink(Cluster& cluster) {
    cluster.add_node();
    await(cluster, 1, kSpread, "0 apart; 3 3 3 3");
    expect_everywhere(cluster, kJoin, "1000");
    (void)scalar(cluster, 1, "ALTER NODE 2 DRAIN");
    await(cluster, 1, kSpread, "0 apart; 4 4 4");
    expect_everywhere(cluster, kJoin, "1000");
    std::printf("they stay so when a node joins and another drains\n");
}

/// With one replica, a read that succeeds while a node is down has touched none of that node's shards.
void read_one_shard(Cluster& cluster) {
    (void)scalar(cluster, 1,
                 "ALTER TABLE tenant SET (replicas = 1); ALTER TABLE orders SET (replicas = 1)");
    await(cluster, 1, kSpread, "0 apart; 2 2 2");
    // A scan returns the slots in order, so this tenant is in the first shard.
    const std::string tenant = scalar(cluster, 1, "SELECT id FROM tenant LIMIT 1");
    const int holder = std::stoi(scalar(cluster, 1,
                                        "SELECT node FROM aerolith.row_places WHERE relation = "
                                        "'tenant'::regclass ORDER BY start_key LIMIT 1"));
    cluster.signal(holder == 4 ? 3 : 4, SIGKILL);
    await(cluster, 2, kJoin + " WHERE t.id = " + tenant, "25");
    std::printf("a query for one tenant needs only that tenant's shard\n");
}

/// A split by size falls between hash slots, and a table that is colocated later gets the same boundaries.
void split_between_tenants(Cluster& cluster) {
    (void)scalar(cluster, 1,
                 "CREATE TABLE big (tenant int, id int, pad text, PRIMARY KEY (tenant, id)) "
                 "WITH (sharding = hash, hash_columns = 1, shards = 1);"
                 "INSERT INTO big SELECT n % 200, n, (SELECT string_agg(md5(n || '.' || i), '') "
                 "FROM generate_series(1, 30) i) FROM generate_series(1, 3000) n");
    const std::string shards = " FROM aerolith.shards WHERE relation = 'big'::regclass";
    await(cluster, 1, "SELECT max(length(start_key))" + shards, "7");
    (void)scalar(
        cluster, 1,
        "CREATE TABLE late (id int PRIMARY KEY) WITH (sharding = hash, colocated_with = big)");
    expect(
        scalar(cluster, 1,
               "SELECT count(*) > 1 FROM aerolith.shards WHERE relation = 'late'::regclass") == "t",
        "a colocated table lacks the boundaries of automatic splits");
    expect_everywhere(cluster, "SELECT count(*) FROM big", "3000");
    std::printf("splits by size keep a tenant in one shard\n");
}

void run(const std::string& binary) {
    Cluster cluster(binary, 3, {kStableLeader, "--shard-size=1MB", "--commit-groups=1"});
    create_tables(cluster);
    grow_and_shrink(cluster);
    split_between_tenants(cluster);
    read_one_shard(cluster);
}

}  // namespace

int main(int argc, char** argv) {
    return argc == 2 ? run_test([&] { run(argv[1]); }) : 2;
}

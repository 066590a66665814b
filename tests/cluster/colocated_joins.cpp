// cluster_colocated_joins <binary> [seed] [queries]: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>
#include <random>

#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/timing.h"

using namespace aerolith::testing;

namespace {

const std::string kDistributed =
    "SET aerolith.distributed_setup_cost = 0; SET aerolith.min_distributed_scan_size = 0; SET "
    "parallel_setup_cost = 0; "
    "SET min_parallel_table_scan_size = 0; SET parallel_tuple_cost = 0; SET "
    "aerolith.distributed_tuple_cost = 0; "
    "SET enable_nestloop = off; SET enable_mergejoin = off; ";
const std::string kSerial =
    "SET aerolith.enable_distributed = off; SET max_parallel_workers_per_gather = 0; ";

/// Every table has the columns t, id and v. The first three are colocated on t. The others are hashed on another type,
/// on other columns, or not at all, and must not be joined with them by slots.
constexpr const char* kTables[] = {"tenant", "invoice", "line", "wide", "pair", "swapped", "plain"};
constexpr const char* kSchema = R"(
    SET aerolith.default_replicas = 3;
    CREATE TABLE tenant (t int PRIMARY KEY, id int, v int) WITH (sharding = hash, shards = 6);
    CREATE TABLE invoice (t int, id int, v int, PRIMARY KEY (t, id))
        WITH (sharding = hash, hash_columns = 1, colocated_with = tenant);
    CREATE TABLE line (LIKE invoice INCLUDING INDEXES) WITH (sharding = hash, colocated_with = invoice);
    CREATE INDEX ON line (t, v);
    RESET aerolith.default_replicas;
    CREATE TABLE wide (t bigint PRIMARY KEY, id int, v int) WITH (sharding = hash);
    CREATE TABLE pair (LIKE invoice INCLUDING INDEXES) WITH (sharding = hash);
    CREATE TABLE swapped (LIKE invoice, PRIMARY KEY (id, t)) WITH (sharding = hash);
    CREATE TABLE plain (LIKE invoice);
    CREATE TABLE word (w varchar PRIMARY KEY) WITH (sharding = hash, shards = 2, replicas = 3);
    INSERT INTO word SELECT n || pad FROM generate_series(1, 200) n, unnest('{""," "}'::text[]) pad UNION SELECT '';
    INSERT INTO tenant SELECT n, n % 5, nullif(n % 7, 0) FROM generate_series(1, 900) n;
    INSERT INTO invoice SELECT t + 50, generate_series(0, t % 6), v FROM tenant WHERE t % 11 > 0;
    INSERT INTO line SELECT t - 80, generate_series(1, t % 4), v FROM tenant;
    INSERT INTO wide TABLE tenant;
    INSERT INTO pair TABLE invoice;
    INSERT INTO swapped TABLE line;
    INSERT INTO plain TABLE tenant;
    ANALYZE;
    CREATE ROLE clerk;
    GRANT SELECT ON ALL TABLES IN SCHEMA public TO clerk;
    ALTER TABLE line ENABLE ROW LEVEL SECURITY;
    CREATE POLICY odd ON line USING (v % 2 = 1))";

/// Returns a FROM item with the columns t, id and v that joins `tables` tables.
std::string random_join(std::mt19937& random, unsigned tables) {
    const auto pick = [&](std::initializer_list<const char*> choices) {
        return choices.begin()[random() % choices.size()];
    };
    if (tables == 1) {
        const std::size_t choices = random() % 2 ? 3 : std::size(kTables);
        const char* table = kTables[random() % choices];
        return fmt::format("(SELECT * FROM {} WHERE {})", table,
                           pick({"true", "true", "v > 2", "t < 400", "t IN (60, 61)"}));
    }
    const auto on_left = static_cast<unsigned>(1 + random() % (tables - 1));
    const std::string left = random_join(random, on_left),
                      right = random_join(random, tables - on_left);
    const char* on = pick({"a.t = b.t", "a.t = b.t", "a.t = b.t AND a.id = b.id",
                           "a.t = b.t AND a.v < b.v", "a.t = b.t + 1"});
    if (random() % 4 == 0)
        return fmt::format("(SELECT * FROM {} a WHERE {} EXISTS (SELECT FROM {} b WHERE {}))", left,
                           pick({"", "NOT"}), right, on);
    const char* key = pick({"a.t", "a.t", "b.t", "b.t", "coalesce(a.t, b.t)"});
    return fmt::format("(SELECT {} AS t, b.id, a.v FROM {} a {} JOIN {} b ON {})", key, left,
                       pick({"", "", "LEFT", "RIGHT", "FULL"}), right, on);
}

/// Compares the result with that of a serial plan. Returns whether the plan has a colocated join.
bool compare(Cluster& cluster, int node, const std::string& setup, const std::string& query) {
    const std::string wanted = scalar(cluster, node, kSerial + setup + query);
    const std::string got = scalar(cluster, node, kDistributed + setup + query);
    expect(got == wanted, fmt::format("{}{}: {} instead of {}", setup, query, got, wanted));
    return scalar(cluster, node, kDistributed + setup + "EXPLAIN (FORMAT JSON) " + query)
               .find("Colocated") != std::string::npos;
}

void compare_random_joins(Cluster& cluster, unsigned seed, int queries) {
    constexpr const char* kSetups[] = {"", "", "SET ROLE clerk; ", "SET work_mem = '64kB'; ",
                                       "BEGIN; DELETE FROM line WHERE t % 50 = 0; "};
    std::mt19937 random(seed);
    int colocated = 0;
    for (int i = 0; i < queries; ++i) {
        const std::string from = random_join(random, 2 + static_cast<unsigned>(i) % 3);
        colocated += compare(cluster, 1 + i % 2, kSetups[random() % std::size(kSetups)],
                             "SELECT (count(*), sum(t), sum(t * v), sum(id)) FROM " + from + " j");
    }
    std::printf("%d joins equal their serial plans; %d are colocated\n", queries, colocated);
}

void await_complete_replicas(Cluster& cluster) {
    await(cluster, 1, "SELECT bool_and(state = 'complete') FROM aerolith.row_places", "t");
}

void expect_plans(Cluster& cluster) {
    for (const std::string kind : {"", "LEFT", "FULL"})
        expect(compare(cluster, 1, "",
                       "SELECT count(l.v) FROM invoice " + kind + " JOIN line l USING (t, id)"),
               kind + " JOIN is not colocated");
    const std::string words = "SELECT sum(length(b.w)) FROM word a FULL JOIN word b ON ";
    expect(compare(cluster, 1, "", words + "a.w = b.w"), "a join on varchar is not colocated");
    expect(!compare(cluster, 1, "", words + "a.w::bpchar = b.w::bpchar"),
           "a join that ignores padding is colocated");
}

/// Returns the bytes that all nodes have sent, less an allowance for each message. The allowance covers heartbeats,
/// whose number depends on the elapsed time, and which average 250 bytes. A row of the table `body` has 1,000.
long bulk_bytes_sent(Cluster& cluster) {
    return std::stol(scalar(cluster, 1,
                            "SELECT sum(value) FILTER (WHERE name = 'peer_bytes_sent') - "
                            "320 * sum(value) FILTER (WHERE name = 'peer_frames_sent') "
                            "FROM aerolith.node_metrics"));
}

/// Waits until each node can read all existing snapshots from its own replicas. Until then, the node receives log
/// entries, and its scans fetch rows from the leaders.
void await_local_snapshots(Cluster& cluster) {
    const std::string marker =
        scalar(cluster, 1, "INSERT INTO marker SELECT count(*) + 1 FROM marker RETURNING n");
    for (int node = 1; node <= cluster.size(); ++node) {
        // The snapshot of a local read is one that all commit groups of the node have applied.
        std::string problem;
        const auto local =
            Connection::open(cluster.conninfo(node) + " options='-c read_from=local'", &problem);
        expect(local != nullptr, problem);
        Answer answer;
        wait_until(
            [&] {
                answer = local->execute("SELECT FROM marker WHERE n = " + marker);
                return answer.ok() && !answer.rows.empty();
            },
            [&] { return fmt::format("node {} lacks the marker: {}", node, answer.summary()); });
    }
}

/// The traffic of a join must not grow with the rows.
void expect_no_rows_sent(Cluster& cluster) {
    (void)scalar(cluster, 1,
                 "CREATE TABLE marker (n bigint); CREATE TABLE body (t int PRIMARY KEY, pad text) "
                 "WITH (sharding = hash, colocated_with = tenant, replicas = 3)");
    std::string problem;
    const auto reader = Connection::open(cluster.conninfo(1), &problem);
    expect(reader != nullptr, problem);
    const auto execute = [&](const std::string& sql) {
        const Answer answer = reader->execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
    };
    execute(kDistributed);
    for (const int rows : {2000, 8000}) {
        (void)scalar(cluster, 1,
                     fmt::format("INSERT INTO body SELECT generate_series(1, {}), repeat('x', "
                                 "1000) ON CONFLICT DO NOTHING; ANALYZE body",
                                 rows));
        await_complete_replicas(cluster);
        execute("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE marker");  // takes the snapshot
        await_local_snapshots(cluster);
        const long before = bulk_bytes_sent(cluster);
        execute("SELECT max(length(a.pad || b.pad)) FROM body a FULL JOIN body b USING (t)");
        const long sent = bulk_bytes_sent(cluster) - before;
        execute("COMMIT");
        std::printf("a join of %d kB sends %+ld kB beyond the allowance\n", 2 * rows, sent / 1000);
        expect(sent < 200'000, fmt::format("the join sends its input: {} bytes", sent));
    }
}

void expect_split_count(Cluster& cluster) {
    (void)scalar(cluster, 1, "CREATE TABLE event WITH (replicas = 3) AS TABLE body");
    for (const char* shards : {"4", "8"}) {
        (void)scalar(cluster, 1, fmt::format("ALTER TABLE event SPLIT INTO {}", shards));
        await(cluster, 1,
              "SELECT count(DISTINCT start_key) FROM aerolith.row_places JOIN aerolith.shards s "
              "USING (start_key) WHERE s.relation = 'event'::regclass AND consensus_group > 1",
              shards);
    }
}

}  // namespace

int main(int argc, char** argv) {
    if (argc < 2) return 2;
    const unsigned seed = argc > 2 ? static_cast<unsigned>(std::stoul(argv[2])) : 1;
    std::printf("seed %u\n", seed);
    return run_test([&] {
        // A shard that is split for its load could move while expect_no_rows_sent() measures the traffic.
        Cluster cluster(argv[1], 4, {kStableLeader, "--commit-groups=1", "--shard-writes=0"});
        await(cluster, 1, "SELECT count(*) FROM aerolith.nodes WHERE role <> 'spare'", "4");
        (void)scalar(cluster, 1, kSchema);
        await_complete_replicas(cluster);
        expect_plans(cluster);
        compare_random_joins(cluster, seed, argc > 3 ? std::stoi(argv[3]) : 120);
        expect_no_rows_sent(cluster);
        expect_split_count(cluster);
        await_complete_replicas(cluster);
        cluster.signal(3, SIGKILL);
        expect_plans(cluster);
    });
}

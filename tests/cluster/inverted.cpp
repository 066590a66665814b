// cluster_inverted <binary> [seed]: see README.md.
#include <fmt/format.h>

#include <csignal>
#include <cstdio>

#include "harness/busy_client.h"
#include "harness/cluster_queries.h"
#include "harness/seed.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;
constexpr int kRows = 6000;
constexpr const char* kDocument =
    "jsonb_build_object('few', ({0}) % 3, 'many', ({0}) % 200, 'own', md5(({0})::text))";

std::string document(const std::string& number) {
    return fmt::format(fmt::runtime(kDocument), number);
}

/// Both in one statement, which has one snapshot: "t" when they agree.
std::string comparison(int number) {
    const std::string conditions[] = {
        fmt::format("doc @> '{{\"many\": {}}}'", number % 200),
        fmt::format("doc @> '{{\"few\": {}}}'", number % 3),
        fmt::format("doc @> '{{\"few\": {}, \"many\": {}}}' OR doc @> '{{\"own\": \"none\"}}'",
                    number % 3, number % 200)};
    return fmt::format(
        "SET enable_seqscan = off; SELECT ARRAY(SELECT id FROM t WHERE {0} ORDER BY id + 0) = "
        "ARRAY(SELECT id FROM t WHERE coalesce({0}, false) ORDER BY id + 0)",
        conditions[number / 600 % std::size(conditions)]);
}

/// Changes documents singly and in bulk, and searches, as a follower too.
class Client final : public BusyClient {
  public:
    explicit Client(unsigned seed) : BusyClient(seed) {}
    ~Client() override { stop(); }

  private:
    std::string statement() {
        const int id = below(2 * kRows), number = below(1'000'000);
        switch (below(8)) {
            case 0:
                return fmt::format("INSERT INTO t VALUES ({}, {}) ON CONFLICT DO NOTHING", id,
                                   document(std::to_string(number)));
            case 1:
                return fmt::format(
                    "DELETE FROM t WHERE id BETWEEN {0} AND {0} + 40; "
                    "INSERT INTO t SELECT g, {1} FROM generate_series({0}, {0} + 40) g",
                    id, document(fmt::format("g + {}", number)));
            case 2:
                return fmt::format("UPDATE t SET doc = doc || '{{\"many\": {}}}' WHERE id = {}",
                                   number % 200, id);
            case 3:
                return fmt::format("UPDATE t SET id = {} WHERE id = {}", below(2 * kRows), id);
            case 4:
                return fmt::format("DELETE FROM t WHERE id = {}", id);
            case 5:
                return fmt::format("SET read_from = '{}'", below(2) ? "follower" : "leader");
            default:
                return comparison(number);
        }
    }

    std::string act(Connection& connection) override {
        const std::string sql = statement();
        const Answer answer = connection.execute(sql);
        if (!answer.ok())
            return answer.sqlstate == "23505" || is_of_failover(answer)
                       ? ""
                       : sql + ": " + answer.summary();
        count();
        return answer.rows.empty() || answer.rows[0][0] == "t" ? "" : "they differ: " + sql;
    }
};

void compare_everywhere(Cluster& cluster, const char* after) {
    for (int number : {7, 608, 1209}) expect_everywhere(cluster, comparison(number), "t");
    std::printf("the same answers after %s\n", after);
}

void await_holders(Cluster& cluster, const char* count) {
    await(cluster, 1,
          "SELECT count(*) > 0 AND bool_and(replicas = " + std::string(count) +
              " AND state = 'complete') FROM aerolith.row_places WHERE relation = 't'::regclass",
          "t");
}

/// Rows with many terms keep it open, and the node's client then writes to it, too.
void fold_pending_list(Cluster& cluster, int node) {
    const auto folds = [&] {
        return std::stoi(scalar(cluster, node,
                                fmt::format("SELECT value FROM aerolith.node_metrics "
                                            "WHERE name = 'gin_pending_merges' AND node = {}",
                                            node)));
    };
    const int enough = folds() + 2;
    for (int rows = 0; folds() < enough; ++rows) {
        expect(rows < 1000, "the pending list is not folded");
        (void)scalar(
            cluster, node,
            fmt::format("INSERT INTO t SELECT nextval('further_id'), {} || jsonb_object_agg(g, g) "
                        "FROM generate_series(1, 1500) g",
                        document(std::to_string(rows))));
    }
}

void changes_travel_alone(Cluster& cluster) {
    constexpr int kChanges = 20;
    const int leader = cluster.await_leader(1);
    (void)scalar(cluster, leader,
                 "CREATE TABLE large AS SELECT jsonb_object_agg(g, md5(g::text)) AS doc "
                 "FROM generate_series(1, 40000) g");
    expect_everywhere(cluster, "SELECT pg_column_size(doc) > 1500000 FROM large", "t");
    const auto sent = [&] {
        return std::stol(scalar(cluster, leader,
                                "SELECT max(value) FROM aerolith.node_metrics "
                                "WHERE name = 'peer_bytes_sent'"));
    };
    const long before = sent();
    for (int n = 1; n <= kChanges; ++n)
        (void)scalar(cluster, leader, fmt::format("UPDATE large SET doc['{}'] = '0'", n * 1777));
    expect_everywhere(cluster, "SELECT count(*) FROM large, jsonb_each(doc) WHERE value = '0'",
                      std::to_string(kChanges));
    const long each = (sent() - before) / kChanges;
    std::printf("%ld bytes to a follower for a key of a document of 1.8 MB\n", each);
    expect(each < 30'000, "too much of the document travels");
    (void)scalar(cluster, leader, "DROP TABLE large");
}

void run(const std::string& binary, unsigned seed) {
    Cluster cluster(binary, kNodes, {"--shard-size", "200kB"});
    changes_travel_alone(cluster);
    (void)scalar(
        cluster, 1,
        "CREATE TABLE t (id int PRIMARY KEY, doc jsonb); "
        "CREATE INDEX t_doc ON t USING gin (doc); CREATE SEQUENCE further_id START 100000");
    (void)scalar(cluster, 1,
                 fmt::format("INSERT INTO t SELECT 2 * g, {} FROM generate_series(1, {}) g",
                             document("g"), kRows));
    expect(scalar(cluster, 1, "SET enable_seqscan = off; EXPLAIN SELECT FROM t WHERE doc ? 'own'")
               .starts_with("Bitmap Heap Scan"),
           "the index is not used");
    std::vector<std::unique_ptr<Client>> clients;
    for (int node = 1; node <= kNodes; ++node) {
        clients.push_back(std::make_unique<Client>(seed + static_cast<unsigned>(node)));
        clients.back()->start(cluster, node);
    }

    await(cluster, 1, "SELECT count(*) > 1 FROM aerolith.shards WHERE relation = 't_doc'::regclass",
          "t");
    compare_everywhere(cluster, "the index was split");
    fold_pending_list(cluster, 1);
    compare_everywhere(cluster, "its pending list was folded");
    (void)scalar(cluster, 2, "VACUUM t");
    compare_everywhere(cluster, "its tail became a run");

    const int leader = cluster.await_leader(1);
    auto vacuum = Connection::open(cluster.conninfo(leader % kNodes + 1));
    expect(vacuum != nullptr, "a node does not answer");
    vacuum->send("VACUUM t");
    cluster.signal(leader, SIGKILL);
    const auto ended = vacuum->receive();
    expect(ended && (ended->ok() || is_of_failover(*ended)), "VACUUM does not end as it should");
    cluster.start(leader);
    cluster.wait_until_it_answers(leader);
    compare_everywhere(cluster, "the leader was killed");

    for (const char* replicas : {"1", "2"}) {
        (void)scalar(cluster, 3, fmt::format("ALTER TABLE t SET (replicas = {})", replicas));
        await_holders(cluster, replicas);
        compare_everywhere(cluster, "the rows moved");
    }
    (void)scalar(cluster, 2, "SELECT aerolith.scrub()");
    std::printf("a scrub agrees\n");
    fold_pending_list(cluster, 3);
    compare_everywhere(cluster, "a fold of what lies at two nodes");
    (void)scalar(cluster, 2, "SELECT aerolith.scrub()");
    std::printf("a scrub agrees after the last pending-list merge\n");
    int made = 0;
    for (auto& client : clients) {
        made += client->stop();
        expect(client->failure().empty(), client->failure());
    }
    std::printf("%d changes and searches meanwhile\n", made);
}

}  // namespace

int main(int argc, char** argv) {
    const unsigned seed = choose_seed(argc > 2 ? argv[2] : nullptr);
    std::printf("seed %u\n", seed);
    return run_test([&] { run(argv[1], seed); });
}

// cluster_indexes <binary> [rounds] [seed]: see README.md.
#include <fmt/format.h>

#include <csignal>
#include <cstdio>

#include "harness/busy_client.h"
#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/failpoint.h"
#include "harness/seed.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;
constexpr int kRows = 6000;

/// Changes rows in every way.
class Writer final : public BusyClient {
  public:
    /// That of node 1 lets the others go on while it writes all rows anew.
    Writer(unsigned seed, int node) : BusyClient(seed), online_(node == 1), drawn_(node) {}
    ~Writer() override { stop(); }

  private:
    /// A value that no row has or will have, or a unique index could not be built. They lie
    /// scattered: a product with an odd number modulo a power of two is a permutation.
    int new_u() {
        drawn_ += kNodes;
        return 2 * kRows + 1 + static_cast<int>(drawn_ * 2654435761U % (1U << 30));
    }

    std::string change() {
        const int id = below(2 * kRows), other = below(2 * kRows), n = below(500);
        const int u = new_u();
        // Now and then all rows are written anew.
        if (below(300) == 0)
            return fmt::format("ALTER TABLE t ALTER more TYPE {}", below(2) ? "int" : "numeric");
        switch (below(7)) {
            case 0:
                return fmt::format("INSERT INTO t VALUES ({}, {}, {}) ON CONFLICT DO NOTHING", id,
                                   n, u);
            case 1:
                return fmt::format("UPDATE t SET n = {} WHERE id = {}", n, id);
            case 2:
                return fmt::format("UPDATE t SET id = {} WHERE id = {}", other, id);
            case 3:
                return fmt::format("UPDATE t SET u = {} WHERE id = {}", u, id);
            case 4:
                return fmt::format("DELETE FROM t WHERE id = {}", id);
            case 5:
                return fmt::format(
                    "BEGIN; DELETE FROM t WHERE id = {0}; INSERT INTO t VALUES ({0}, {1}, {2}) ON "
                    "CONFLICT DO NOTHING; {3}",
                    id, n, u, below(2) ? "COMMIT" : "ROLLBACK");
            default:
                return fmt::format("UPDATE t SET more = more + 1 WHERE id BETWEEN {} AND {}", id,
                                   id + 5);
        }
    }

    std::string act(Connection& connection) override {
        const std::string sql = change();
        if (online_ && sql.starts_with("ALTER"))
            (void)connection.execute("SET aerolith.min_online_alter_size = 0");
        const Answer answer = connection.execute(sql);
        if (answer.ok()) count();
        if (answer.ok()) return {};
        (void)connection.execute("ROLLBACK");
        const bool is_expected = answer.sqlstate == "23505" || is_of_failover(answer);
        return is_expected ? "" : sql + ": " + answer.summary();
    }

    bool online_;
    unsigned drawn_;
};

/// What the index finds is what is there, in one snapshot.
void compare(Cluster& cluster, int node, const std::string& column, const std::string& index) {
    std::string problem;
    auto connection = Connection::open(cluster.conninfo(node), &problem);
    expect(connection != nullptr, problem);
    const std::string query = fmt::format(
        "SELECT count(*), sum(id::bigint * {0}), sum(more) FROM t WHERE {0} >= 0", column);
    auto answer = [&](const std::string& sql) {
        Answer answer = connection->execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
        return answer.rows;
    };
    answer("BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL enable_indexscan = off");
    const auto scanned = answer(query);
    answer("SET LOCAL enable_indexscan = on; SET LOCAL enable_seqscan = off");
    const auto plan = answer("EXPLAIN " + query);
    std::string text;
    for (const auto& line : plan) text += line[0].value_or("") + "\n";
    expect(text.find(index) != std::string::npos, index + " is not used:\n" + text);
    const auto found = answer(query);
    answer("COMMIT");
    expect(scanned == found,
           fmt::format("{} finds {} rows with sum {}, there are {} with {}", index, *found[0][0],
                       *found[0][1], *scanned[0][0], *scanned[0][1]));
}

/// The leader ends while the index is built: either it is whole, or nobody reads it.
void build_while_leader_ends(Cluster& cluster) {
    const int leader = cluster.await_leader(1), node = leader % kNodes + 1;
    auto connection = Connection::open(cluster.conninfo(node));
    expect(connection != nullptr, "a node does not answer");
    Failpoint pause(cluster.data(node), "index_build.batch_written");
    connection->send("CREATE UNIQUE INDEX CONCURRENTLY t_u ON t (u)");
    auto answer = pause.wait_until_reached_or_finished(*connection);  // a deadlock may abort it
    expect(!answer || !answer->ok(), "the index was not built in batches");
    cluster.signal(leader, SIGKILL);
    pause.release();
    if (!answer) answer = connection->receive();
    cluster.start(leader);
    cluster.wait_until_it_answers(leader);
    expect(answer.has_value(), "the index is never built");
    if (answer->ok())
        for (int reader = 1; reader <= kNodes; ++reader) compare(cluster, reader, "u", "t_u");
    else
        expect(is_of_failover(*answer), answer->summary());
    await(cluster, node,
          "SELECT count(*) FROM aerolith.jobs WHERE target = 't_u' AND finished IS NULL", "0");
    const bool is_built =
        scalar(cluster, node,
               "SELECT state FROM aerolith.jobs WHERE target = 't_u' ORDER BY job DESC") == "done";
    const std::string valid = scalar(
        cluster, node,
        "SELECT count(*) FROM pg_index WHERE indexrelid = to_regclass('t_u') AND indisvalid");
    expect(answer->ok() ? valid == "1" : is_built || valid == "0",
           "a failed build leaves a valid index");
    (void)scalar(cluster, node, "DROP INDEX CONCURRENTLY IF EXISTS t_u");
    std::printf("%s when the leader ended\n", answer->ok() ? "built" : "not built");
}

void run(const std::string& binary, int rounds, unsigned seed) {
    Cluster cluster(binary, kNodes, {"--failpoints"});
    (void)scalar(cluster, 1,
                 "CREATE TABLE t (id int PRIMARY KEY, n int, u int, more int DEFAULT 0)");
    (void)scalar(cluster, 1,
                 fmt::format("INSERT INTO t SELECT 2 * g, g % 500, -g FROM generate_series(1, {}) "
                             "g; UPDATE t SET u = id; ANALYZE t",
                             kRows));
    std::vector<std::unique_ptr<Writer>> writers;
    for (int node = 1; node <= kNodes; ++node) {
        writers.push_back(std::make_unique<Writer>(seed + static_cast<unsigned>(node), node));
        writers.back()->start(cluster, node);
    }
    for (int round = 0; round < rounds; ++round) {
        const int node = round % kNodes + 1;
        (void)scalar(cluster, node, "CREATE INDEX CONCURRENTLY t_n ON t (n) INCLUDE (more)");
        for (int reader = 1; reader <= kNodes; ++reader) compare(cluster, reader, "n", "t_n");
        (void)scalar(cluster, node, "CREATE UNIQUE INDEX CONCURRENTLY t_u ON t (u)");
        (void)scalar(cluster, node % kNodes + 1, "DROP INDEX CONCURRENTLY t_n");
        for (int reader = 1; reader <= kNodes; ++reader) compare(cluster, reader, "u", "t_u");
        (void)scalar(cluster, node, "DROP INDEX CONCURRENTLY t_u");
    }
    for (int round = 0; round < (rounds + 1) / 2; ++round) build_while_leader_ends(cluster);
    int made = 0;
    for (auto& writer : writers) {
        made += writer->stop();
        expect(writer->failure().empty(), writer->failure());
    }
    std::printf("%d rounds of two indexes made and dropped under %d changes\n", rounds, made);
}

}  // namespace

int main(int argc, char** argv) {
    const int rounds = argc > 2 ? std::atoi(argv[2]) : 5;
    const unsigned seed = choose_seed(argc > 3 ? argv[3] : nullptr);
    std::printf("seed %u\n", seed);
    return run_test([&] { run(argv[1], rounds, seed); });
}

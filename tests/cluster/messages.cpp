// cluster_messages <binary>: see README.md.
#include <fmt/format.h>

#include <future>

#include "harness/cluster_queries.h"

using namespace aerolith::testing;

namespace {

using ConnectionPtr = std::unique_ptr<Connection>;

constexpr int kFollower = 2;
constexpr long long kMaxMessages = 30;

std::string answer(Connection& connection, const std::string& sql) {
    const Answer result = connection.execute(sql);
    expect(result.ok(), fmt::format("{}: {}", sql, result.summary()));
    return result.rows.empty() ? "" : result.rows[0][0].value_or("");
}

ConnectionPtr connect(Cluster& cluster, int node) {
    std::string problem;
    ConnectionPtr connection = Connection::open(cluster.conninfo(node), &problem);
    expect(connection != nullptr, problem);
    return connection;
}

/// Heartbeats add messages in proportion to the time that a statement takes, so the statement is
/// repeated until one run is within the limit.
void expect_few_messages(Connection& connection, const std::string& sql) {
    constexpr int kAttempts = 20;
    const auto sent = [&] {
        return std::stoll(
            answer(connection, fmt::format("SELECT value::bigint FROM aerolith.node_metrics "
                                           "WHERE node = {} AND name = 'peer_frames_sent'",
                                           kFollower)));
    };
    long long messages = 0;
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
        answer(connection, "DELETE FROM t WHERE k > 1000");
        const long long before = sent();
        answer(connection, sql);
        messages = sent() - before;
        if (messages <= kMaxMessages) return fmt::print("{} messages: {}\n", messages, sql);
    }
    expect(false, fmt::format("{} messages: {}", messages, sql));
}

void writes_are_batched(Cluster& cluster) {
    const ConnectionPtr follower = connect(cluster, kFollower);
    for (const char* key : {"serial PRIMARY KEY", "int GENERATED ALWAYS AS IDENTITY"}) {
        answer(*follower,
               fmt::format("CREATE TABLE t (id {}, k int UNIQUE, n int DEFAULT 0)", key));
        answer(*follower, "INSERT INTO t (k) SELECT generate_series(1, 1000)");
        for (const int rows : {200, 800}) {
            const std::string half_new =
                fmt::format("INSERT INTO t (k) SELECT generate_series({}, {})", 1001 - rows / 2,
                            1000 + rows / 2);
            expect_few_messages(
                *follower,
                fmt::format("INSERT INTO t (k) SELECT generate_series(1001, {})", 1000 + rows));
            expect_few_messages(*follower, half_new + " ON CONFLICT (k) DO UPDATE SET n = t.n + 1");
            expect_few_messages(*follower, half_new + " ON CONFLICT (k) DO NOTHING");
        }
        answer(*follower, "DROP TABLE t");
    }
}

/// Every node upserts the same keys. In each round, half of the keys are new.
void concurrent_upserts_lose_nothing(Cluster& cluster) {
    constexpr int kRounds = 30;
    scalar(cluster, 1, "CREATE TABLE counted (id serial PRIMARY KEY, k int UNIQUE, n int)");
    std::vector<std::future<void>> clients;
    for (int node = 1; node <= cluster.size(); ++node)
        clients.push_back(std::async(std::launch::async, [&cluster, node] {
            const ConnectionPtr connection = connect(cluster, node);
            for (int round = 0; round < kRounds; ++round)
                answer(*connection,
                       fmt::format(
                           "INSERT INTO counted (k, n) SELECT g, 1 FROM generate_series({}, {}) g "
                           "ON CONFLICT (k) DO UPDATE SET n = counted.n + 1",
                           round * 10, round * 10 + 19));
        }));
    for (std::future<void>& client : clients) client.get();
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(n) FROM counted",
                      fmt::format("{} {}", kRounds * 10 + 10, cluster.size() * kRounds * 20));
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        fmt::print(stderr, "usage: cluster_messages BINARY\n");
        return 2;
    }
    return run_test([&] {
        Cluster cluster(argv[1], 3, {kStableLeader});
        writes_are_batched(cluster);
        concurrent_upserts_lose_nothing(cluster);
    });
}

// cluster_large <binary> [MB]: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/failpoint.h"

using namespace aerolith::testing;

namespace {

using Clock = std::chrono::steady_clock;

constexpr int kNodes = 3;

void execute(Connection& connection, const std::string& sql) {
    const Answer answer = connection.execute(sql);
    expect(answer.ok(), sql + ": " + answer.summary());
}

/// A transaction that has yet to commit.
std::unique_ptr<Connection> begin(Cluster& cluster, int node, const std::string& sql) {
    auto connection = Connection::open(cluster.conninfo(node));
    expect(connection != nullptr, fmt::format("node {} does not answer", node));
    execute(*connection, "BEGIN");
    execute(*connection, sql);
    return connection;
}

/// Sends COMMIT and pauses it after some of the transaction has reached the logs.
std::unique_ptr<Failpoint> begin_commit(Cluster& cluster, int node, Connection& connection) {
    auto pause = std::make_unique<Failpoint>(cluster.data(node), "commit.partly_staged");
    const std::string query =
        "SELECT last_index FROM aerolith.raft_groups WHERE consensus_group = 1";
    const long before = std::stol(scalar(cluster, node, query));
    expect(connection.send("COMMIT"), "COMMIT cannot be sent");
    pause->wait_until_reached(connection);
    wait_until([&] { return std::stol(scalar(cluster, node, query)) >= before + 8; },
               "nothing reaches the log");
    return pause;
}

Answer end(Connection& connection) {
    const std::optional<Answer> answer = connection.receive();
    expect(answer.has_value(), "COMMIT does not end");
    return *answer;
}

/// The longest that another client of the node waits for a small transaction.
class SmallTransactions {
  public:
    SmallTransactions(Cluster& cluster, int node)
        : thread_([this, &cluster, node] {
              auto connection = Connection::open(cluster.conninfo(node));
              while (!stop_ && connection) {
                  const auto begun = Clock::now();
                  const Answer answer = connection->execute("UPDATE small SET n = n + 1");
                  if (!answer.ok()) problem_ = answer.summary();
                  longest_ = std::max(longest_, Clock::now() - begun);
                  pace_client();
              }
          }) {}
    double longest_seconds() {
        stop_ = true;
        thread_.join();
        expect(problem_.empty(), "a small transaction: " + problem_);
        return std::chrono::duration<double>(longest_).count();
    }

  private:
    std::atomic<bool> stop_ = false;
    Clock::duration longest_{};
    std::string problem_;
    std::jthread thread_;
};

void run(const std::string& binary, int megabytes) {
    // The benchmark checks that a large commit causes no election even with the default timeouts.
    Cluster cluster(
        binary, kNodes,
        {"--failpoints", is_latency_benchmark() ? "--timeout-scale=1" : "--timeout-scale=10"});
    (void)scalar(cluster, 1, "CREATE TABLE small (n int)");
    (void)scalar(cluster, 1, "INSERT INTO small VALUES (0)");
    (void)scalar(cluster, 1, "CREATE TABLE large (id int PRIMARY KEY, pad text)");
    (void)scalar(cluster, 1, "ALTER TABLE large ALTER pad SET STORAGE plain");
    const int rows = megabytes * 128;  // of 8 kB
    const std::string fill = fmt::format(
        "INSERT INTO large SELECT id, repeat(md5(id::text), 256) FROM generate_series(1, {}) id",
        rows);
    const int leader = cluster.await_leader(1);
    const int gateway = leader % kNodes + 1, other = gateway % kNodes + 1;

    auto connection = begin(cluster, gateway, fill);
    auto pause = begin_commit(cluster, gateway, *connection);
    // Small transactions commit while the large commit is in progress.
    for (int node = 1; node <= kNodes; ++node)
        (void)scalar(cluster, node, "UPDATE small SET n = n + 1");
    connection->cancel();
    Answer answer = end(*connection);
    pause.reset();
    expect(answer.sqlstate == "57014", "cancelled: " + answer.summary());
    expect_everywhere(cluster, "SELECT count(*) FROM large", "0");
    std::printf("a commit was cancelled on its way\n");

    connection = begin(cluster, gateway, fill);
    SmallTransactions at_leader(cluster, leader), at_other(cluster, other);
    const auto begun = Clock::now();
    execute(*connection, "COMMIT");
    const double seconds = std::chrono::duration<double>(Clock::now() - begun).count();
    const double leaders = at_leader.longest_seconds(), others = at_other.longest_seconds();
    std::printf(
        "%d MB committed in %.1f s; longest small transaction meanwhile %.2f s at the "
        "leader, %.2f s at another node\n",
        megabytes, seconds, leaders, others);
    const std::string sum = "SELECT count(*) || ' ' || sum(length(pad)) FROM large";
    expect_everywhere(cluster, sum, fmt::format("{} {}", rows, rows * 8192L));
    expect(cluster.await_leader(gateway) == leader, "another node leads");

    connection = begin(cluster, gateway, "UPDATE large SET pad = pad || 'x'");
    pause = begin_commit(cluster, gateway, *connection);
    cluster.signal(leader, SIGKILL);
    pause.reset();
    answer = end(*connection);
    expect(answer.ok() && answer.tag == "COMMIT", "with another leader: " + answer.summary());
    cluster.start(leader);
    cluster.wait_until_it_answers(leader);
    expect_everywhere(cluster, sum, fmt::format("{} {}", rows, rows * 8193L));
    std::printf("a commit outlived the leader\n");
}

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    const int megabytes = argc > 2 ? std::atoi(argv[2]) : 250;
    try {
        run(binary, megabytes);
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
    return 0;
}

// cluster_resize <binary> <nodes> [clients]: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <atomic>
#include <cstdio>
#include <mutex>
#include <random>
#include <thread>

#include "harness/cluster_queries.h"
#include "harness/timing.h"

using namespace aerolith::testing;

namespace {

constexpr int kPermanentNodes = 3, kAccounts = 200;
constexpr const char* kImbalance =
    "SELECT (SELECT sum(balance) FROM account) - count(*) FROM payment p JOIN account a ON a.id = "
    "p.account";

/// Clients on the permanent nodes. They tolerate no error and never reconnect.
class PaymentLoad {
  public:
    PaymentLoad(const Cluster& cluster, int clients) {
        for (int client = 0; client < clients; ++client)
            threads_.emplace_back(
                [this, client,
                 conninfo = cluster.conninfo(1 + client % kPermanentNodes)](std::stop_token stop) {
                    try {
                        run(client, conninfo, stop);
                    } catch (const std::exception& failure) {
                        const std::lock_guard lock(mutex_);
                        failure_ = failure.what();
                    }
                });
    }

    void await_progress() {
        const long target = committed() + 20;
        wait_until([&] { return committed() >= target; },
                   [] { return std::string("the clients commit nothing"); });
    }
    void stop() { threads_.clear(); }
    /// Throws the error of a client that has failed.
    long committed() {
        const std::lock_guard lock(mutex_);
        expect(failure_.empty(), failure_);
        return committed_;
    }

  private:
    void run(int client, const std::string& conninfo, const std::stop_token& stop) {
        const auto connection = Connection::open(conninfo);
        expect(connection != nullptr, "could not connect");
        const auto execute = [&](const std::string& statement) {
            Answer answer = connection->execute(statement);
            expect(answer.ok(), statement + ": " + answer.summary());
            return answer;
        };
        execute(
            "SET aerolith.distributed_setup_cost = 0; SET aerolith.min_distributed_scan_size = 0");
        for (std::minstd_rand random(static_cast<unsigned>(client) + 1); !stop.stop_requested();
             ++committed_) {
            const auto account = 1 + random() % kAccounts;
            execute("BEGIN");
            execute(fmt::format("UPDATE account SET balance = balance + 1 WHERE id = {}", account));
            execute(fmt::format(
                "INSERT INTO payment (account, note) SELECT {}, string_agg(md5(n::text), '') "
                "FROM generate_series(1, {}) n",
                account, random() % 4 == 0 ? 200 : 1));
            execute("COMMIT");
            if (random() % 16 == 0)
                expect(execute(kImbalance).rows[0][0] == "0", "a read saw part of a transaction");
        }
    }

    std::mutex mutex_;
    std::string failure_;
    std::atomic<long> committed_ = 0;
    std::vector<std::jthread> threads_;
};

void await_even_spread(Cluster& cluster, int nodes) {
    await(cluster, 1,
          fmt::format("SELECT count(*) = {} AND min(n) = max(n) AND (SELECT bool_and(state = "
                      "'complete') FROM aerolith.row_places) "
                      "FROM (SELECT count(*) n FROM aerolith.row_places WHERE relation = "
                      "'account'::regclass GROUP BY node) t",
                      nodes),
          "t");
    std::printf("the shards are spread evenly over %d nodes\n", nodes);
}

void grow_and_shrink(const std::string& binary, int nodes, int clients) {
    Cluster cluster(binary, kPermanentNodes, {kStableLeader, "--commit-groups=1"});
    (void)scalar(
        cluster, 1,
        fmt::format(
            "CREATE TABLE account (id int PRIMARY KEY, balance int) WITH (sharding = hash, shards "
            "= {}, replicas = 3);"
            "CREATE TABLE payment (account int REFERENCES account, id serial UNIQUE, note text, "
            "PRIMARY KEY (account, id)) "
            "WITH (sharding = hash, hash_columns = 1, colocated_with = account, replicas = 3);"
            "INSERT INTO account SELECT generate_series(1, {}), 0",
            nodes, kAccounts));
    PaymentLoad load(cluster, clients);
    load.await_progress();
    while (cluster.size() < nodes) cluster.add_node();
    await_even_spread(cluster, nodes);
    load.await_progress();
    expect_everywhere(cluster, kImbalance, "0");
    await(cluster, 1,
          "SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'shard move' AND target LIKE 'shard "
          "%' AND total > 0",
          "t");

    for (int node = nodes; node > kPermanentNodes; --node)
        retry(cluster, 1, fmt::format("ALTER NODE {} DRAIN", node));
    await_even_spread(cluster, kPermanentNodes);
    for (int node = nodes; node > kPermanentNodes; --node) {
        retry(cluster, 1, fmt::format("ALTER NODE {} REMOVE", node));
        cluster.signal(node, SIGKILL);
        load.await_progress();
    }
    load.stop();
    const std::string committed = std::to_string(load.committed());
    for (int node = 1; node <= kPermanentNodes; ++node)
        for (const char* query :
             {"SELECT sum(balance) FROM account", "SELECT count(md5(note)) FROM payment"})
            expect(scalar(cluster, node, query) == committed,
                   fmt::format("node {}: {} is not {}", node, query, committed));
    std::printf("%s transactions, no error\n", committed.c_str());
}

}  // namespace

int main(int argc, char** argv) {
    if (argc < 3) return 2;
    return run_test([&] {
        grow_and_shrink(argv[1], std::stoi(argv[2]),
                        argc > 3 ? std::stoi(argv[3]) : kPermanentNodes);
    });
}

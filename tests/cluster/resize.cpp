// cluster_resize <binary> <nodes> [clients] [plain|hashed]: see README.md.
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
            pace_client();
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

/// Waits until the tables have three copies, and their commit groups together use `nodes` nodes.
void await_default_spread(Cluster& cluster, int nodes) {
    await(cluster, 1,
          "SELECT count(DISTINCT node) FROM aerolith.replicas WHERE role = 'voter' AND "
          "consensus_group IN "
          "(SELECT consensus_group FROM aerolith.shards WHERE relation IN ('account'::regclass, "
          "'payment'::regclass)) "
          "HAVING count(*) = 3 * count(DISTINCT consensus_group)",
          std::to_string(nodes));
    std::printf("the shards have three copies each, on %d nodes\n", nodes);
}

/// If `is_plain`, the tables have no options and the cluster starts without commit groups.
void grow_and_shrink(const std::string& binary, int nodes, int clients, bool is_plain) {
    Cluster cluster(binary, kPermanentNodes,
                    {kStableLeader, is_plain ? "--shard-size=512kB" : "--commit-groups=1"});
    const auto with = [&](const std::string& options) {
        return is_plain ? "" : " WITH (sharding = hash, replicas = 3, " + options + ")";
    };
    const auto await_spread = is_plain ? await_default_spread : await_even_spread;
    (void)scalar(
        cluster, 1,
        fmt::format(
            "CREATE TABLE account (id int PRIMARY KEY, balance int){};"
            "CREATE TABLE payment (account int REFERENCES account, id serial UNIQUE, note text, "
            "PRIMARY KEY (account, id)){};"
            "INSERT INTO account SELECT generate_series(1, {}), 0",
            with(fmt::format("shards = {}", nodes)),
            with("hash_columns = 1, colocated_with = account"), kAccounts));
    // Plain tables need enough data for several shards, however slow the clients are.
    const int initial_balance = is_plain ? 20 : 0;
    (void)scalar(
        cluster, 1,
        fmt::format(
            "UPDATE account SET balance = {0};"
            "INSERT INTO payment (account, note) SELECT id, (SELECT string_agg(md5((id, p, "
            "n)::text), '') FROM generate_series(1, 30) n) FROM account, generate_series(1, {0}) p",
            initial_balance));
    PaymentLoad load(cluster, clients);
    load.await_progress();
    while (cluster.size() < nodes) cluster.add_node();
    await_spread(cluster, nodes);
    load.await_progress();
    expect_everywhere(cluster, kImbalance, "0");
    await(cluster, 1,
          "SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'shard move' AND target LIKE 'shard "
          "%' AND total > 0",
          "t");

    for (int node = nodes; node > kPermanentNodes; --node)
        retry(cluster, 1, fmt::format("ALTER NODE {} DRAIN", node));
    await_spread(cluster, kPermanentNodes);
    for (int node = nodes; node > kPermanentNodes; --node) {
        retry(cluster, 1, fmt::format("ALTER NODE {} REMOVE", node));
        cluster.signal(node, SIGKILL);
        load.await_progress();
    }
    load.stop();
    const std::string committed = std::to_string(initial_balance * kAccounts + load.committed());
    for (int node = 1; node <= kPermanentNodes; ++node)
        for (const char* query :
             {"SELECT sum(balance) FROM account", "SELECT count(md5(note)) FROM payment"})
            expect(scalar(cluster, node, query) == committed,
                   fmt::format("node {}: {} is not {}", node, query, committed));
    std::printf("%ld transactions, no error\n", load.committed());
}

}  // namespace

int main(int argc, char** argv) {
    if (argc < 3) return 2;
    return run_test([&] {
        grow_and_shrink(argv[1], std::stoi(argv[2]),
                        argc > 3 ? std::stoi(argv[3]) : kPermanentNodes,
                        argc > 4 && std::string_view(argv[4]) == "plain");
    });
}

// cluster_rolling <binary> [rounds] [older binary]: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <mutex>
#include <thread>

#include "harness/cluster_queries.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;
constexpr int kAccounts = 12;
constexpr int kClients = 3 * kNodes;
constexpr const char* kFinishUpgrade = "ALTER CLUSTER SET version TO latest";

/// Locks in one order, so that clients never deadlock; reads at another level in between.
std::string transact(Connection& connection, long number) {
    const long low = 1 + number % (kAccounts - 1), high = low + 1 + number % (kAccounts - low);
    const bool moves = number % 4 != 0;
    const std::string level = moves ? "READ COMMITTED" : "REPEATABLE READ";
    std::vector<std::string> statements{"BEGIN ISOLATION LEVEL " + level};
    if (moves) {
        statements.push_back(
            fmt::format("UPDATE account SET balance = balance - 1 WHERE id = {}", low));
        statements.push_back(
            fmt::format("UPDATE account SET balance = balance + 1 WHERE id = {}", high));
    } else {
        for (int i = 0; i < 3; ++i) statements.push_back("SELECT sum(balance) FROM account");
    }
    statements.push_back("COMMIT");
    for (const std::string& statement : statements) {
        const Answer answer = connection.execute(statement);
        if (!answer.ok()) return statement + ": " + answer.summary();
        if (answer.returns_rows && answer.rows[0][0] != "0")
            return "the sum of balances is " + *answer.rows[0][0];
    }
    return "";
}

/// Clients that run transactions on all nodes. Only clients of a restarting node may see errors.
class Load {
  public:
    explicit Load(Cluster& cluster) {
        for (int client = 0; client < kClients; ++client)
            threads_.emplace_back([this, client, conninfo = cluster.conninfo(node_of(client))](
                                      std::stop_token stop) { run(client, conninfo, stop); });
    }

    /// Allows the clients of `node` to lose their connections.
    void begin_restart(int node) {
        std::lock_guard lock(mutex_);
        restarting_ = down_ = node;
        longest_ = {};
    }

    /// Lets the clients of the restarted node reconnect, and waits until they commit again.
    void end_restart() {
        std::unique_lock lock(mutex_);
        down_ = 0;
        changed_.notify_all();
        lock.unlock();
        await_progress();
        lock.lock();
        restarting_ = 0;
        report_latency("longest transaction on the other nodes", longest_, std::chrono::seconds(3));
    }

    /// Waits until every client of a running node has committed more transactions. Throws the first
    /// unexpected error of a client.
    void await_progress() {
        constexpr long kCommitsPerClient = 15;
        std::unique_lock lock(mutex_);
        const auto before = commits_;
        for (int client = 0; client < kClients; ++client) {
            if (node_of(client) == down_) continue;
            const bool progressed = changed_.wait_for(lock, kHangTimeout, [&] {
                return !failure_.empty() || commits_[client] >= before[client] + kCommitsPerClient;
            });
            expect(failure_.empty(), failure_);
            expect(progressed, fmt::format("a client of node {} hangs", node_of(client)));
        }
    }

    /// Stops the clients. Throws the first unexpected error of a client.
    void finish() {
        threads_.clear();
        expect(failure_.empty(), failure_);
    }

  private:
    static int node_of(int client) { return 1 + client % kNodes; }

    void run(int client, const std::string& conninfo, std::stop_token stop) {
        const int node = node_of(client);
        std::unique_ptr<Connection> connection;
        for (long number = client * 1000L; !stop.stop_requested(); ++number) {
            pace_client();
            std::string problem = "cannot connect";
            if (!connection) connection = Connection::open(conninfo, &problem);
            const auto began = std::chrono::steady_clock::now();
            if (connection) problem = transact(*connection, number);
            const auto elapsed = std::chrono::steady_clock::now() - began;
            if (!problem.empty()) connection.reset();
            std::unique_lock lock(mutex_);
            changed_.notify_all();
            if (problem.empty()) {
                ++commits_[client];
                if (node != restarting_) longest_ = std::max(longest_, elapsed);
            } else if (restarting_ == node) {
                changed_.wait(lock, stop, [&] { return down_ != node; });
            } else if (failure_.empty()) {
                failure_ = fmt::format("a client of node {} (restarting node: {}): {}", node,
                                       restarting_, problem);
            }
        }
    }

    std::mutex mutex_;
    std::condition_variable_any changed_;
    int restarting_ = 0, down_ = 0;  // node numbers; 0: none
    std::array<long, kClients> commits_{};
    std::chrono::steady_clock::duration longest_{};  // since begin_restart()
    std::string failure_;
    std::vector<std::jthread> threads_;
};

/// A server binary and the options that select its version.
struct Release {
    std::string binary;
    std::vector<std::string> options;

    void start(Cluster& cluster, int node) const {
        cluster.upgrade_to(binary);
        cluster.start(node, options);
    }
};

bool has_logged(Cluster& cluster, int node, const std::string& text) {
    return cluster.log_tail(node).find(text) != std::string::npos;
}

/// A leader must transfer leadership before it exits, so that no client waits for an election timeout.
void stop_node(Cluster& cluster, Load& load, int node) {
    const int leader = cluster.await_leader(node);
    load.begin_restart(node);
    cluster.signal(node, SIGTERM);
    expect(leader != node || has_logged(cluster, node, "transferred leadership to node"),
           fmt::format("node {} did not transfer leadership", node));
    expect(cluster.await_leader(node % kNodes + 1) != node,
           fmt::format("node {} still leads after its exit", node));
    load.await_progress();
}

void start_node(Cluster& cluster, Load& load, int node, const Release& release) {
    release.start(cluster, node);
    cluster.wait_until_it_answers(node);
    load.end_restart();
}

void restart(Cluster& cluster, Load& load, int node, const Release& release) {
    stop_node(cluster, load, node);
    start_node(cluster, load, node, release);
}

/// Runs `sql` and expects this SQLSTATE (empty: success), with `text` in its message or detail.
void execute(Cluster& cluster, int node, const std::string& sql, const std::string& state = "",
             const std::string& text = "") {
    const Answer answer = Connection::open(cluster.conninfo(node))->execute(sql);
    expect(answer.sqlstate == state &&
               (answer.message + answer.detail).find(text) != std::string::npos,
           fmt::format("node {}: {}: {} {}", node, sql, answer.summary(), answer.detail));
}

/// Runs DDL, large commits and remote reads across nodes of both releases.
void use_mixed_cluster(Cluster& cluster, int node) {
    execute(cluster, node,
            fmt::format("CREATE TABLE of_{} (id int PRIMARY KEY, text text) WITH (replicas = 2)",
                        node));
    // Compressed values would not make large commits.
    execute(cluster, node, fmt::format("ALTER TABLE of_{} ALTER text SET STORAGE external", node));
    for (int each = 1; each <= kNodes; ++each)
        execute(cluster, each,
                fmt::format("INSERT INTO of_{0} SELECT g * 10 + {1}, repeat(g::text, 5400) FROM "
                            "generate_series(1, 500) g; "
                            "DELETE FROM of_{0} WHERE id % 20 = {1}",
                            node, each));
    for (int each = 1; each <= kNodes; ++each)
        execute(cluster, each,
                fmt::format(
                    "SELECT 1 / (count(*) = 750)::int, 1 / (sum(length(text)) > 0)::int FROM of_{}",
                    node));
    execute(cluster, node, fmt::format("DROP TABLE of_{}", node));
    execute(cluster, node, fmt::format("ALTER NODE {} SET (zone = 'a')", node));
    execute(cluster, node, "ALTER DATABASE postgres SET lock_timeout = '1min'");
}

/// Upgrades each node, with one rollback on the way. The cluster version stays.
void upgrade_nodes(Cluster& cluster, Load& load, const Release& older, const Release& newer) {
    restart(cluster, load, 1, newer);
    restart(cluster, load, 1, older);
    for (int node = 1; node <= kNodes; ++node) {
        if (node == kNodes) execute(cluster, 1, kFinishUpgrade, "55000", "Node 3 runs");
        restart(cluster, load, node, newer);
        use_mixed_cluster(cluster, node);
        await(cluster, node,
              "SELECT count(*) FROM aerolith.nodes WHERE version = (SELECT max(version) FROM "
              "aerolith.nodes)",
              std::to_string(node));
    }
}

/// After the upgrade is finished, the older release must reject the node's data directory.
void check_no_rollback(Cluster& cluster, Load& load, const Release& older, const Release& newer) {
    stop_node(cluster, load, 2);
    older.start(cluster, 2);
    cluster.wait_for_exit(2);
    expect(has_logged(cluster, 2, cluster.data(2) + "\" was written by a newer version"),
           "the older release did not reject an upgraded data directory");
    start_node(cluster, load, 2, newer);
}

/// A backup has the cluster version, whichever release took it.
void check_backups(const Release& older, const Release& newer, const std::string& before,
                   const std::string& after) {
    Cluster target(older.binary, 1);
    execute(target, 1, "RESTORE CLUSTER FROM " + after, "55000", "written by a newer version");
    execute(target, 1, "RESTORE CLUSTER FROM " + before);
    execute(target, 1,
            fmt::format("SELECT 1 / (count(*) = {} AND sum(balance) = 0)::int FROM account",
                        kAccounts));
    target.signal(1, SIGTERM);
    newer.start(target, 1);
    target.wait_until_it_answers(1);
    execute(target, 1, "RESTORE CLUSTER FROM " + after, "55000", "into a cluster at version");
}

/// The stopped node has the whole log, but must not be chosen as the successor.
void stop_leader_after_follower(Cluster& cluster) {
    const int leader = cluster.await_leader(1);
    const int stopped = leader == 1 ? 2 : 1;
    const int remaining = 1 + 2 + 3 - leader - stopped;
    cluster.signal(stopped, SIGTERM);
    await(cluster, leader, "SELECT count(*) FROM aerolith.nodes WHERE connected", "2");
    cluster.signal(leader, SIGTERM);
    expect(has_logged(cluster, leader, fmt::format("transferred leadership to node {}", remaining)),
           "the leader did not transfer leadership to the remaining node");
}

void run(const Release& older, const Release& newer, int rounds) {
    const TemporaryDirectory backups;
    const std::string before = fmt::format("'file://{}/before'", backups.path());
    const std::string after = fmt::format("'file://{}/after'", backups.path());
    Cluster cluster(older.binary, kNodes,
                    {is_latency_benchmark() ? "--timeout-scale=1" : kStableLeader});
    execute(cluster, 1,
            fmt::format("CREATE TABLE account (id int PRIMARY KEY, balance int);"
                        "INSERT INTO account SELECT g, 0 FROM generate_series(1, {}) g",
                        kAccounts));
    Load load(cluster);
    load.await_progress();

    upgrade_nodes(cluster, load, older, newer);
    execute(cluster, 1, "BACKUP CLUSTER TO " + before);
    execute(cluster, 2, kFinishUpgrade);
    execute(cluster, 2, "BACKUP CLUSTER TO " + after);
    execute(cluster, 1, "CREATE TABLE placed (id int) WITH (replicas = 2, placement = 'zone=a')");
    execute(cluster, 2, "CREATE INDEX ON account USING gin ((ARRAY[balance]))");
    execute(cluster, 3, "CREATE FUNCTION one() RETURNS int RETURN 1");
    check_no_rollback(cluster, load, older, newer);

    for (int round = 0; round < rounds; ++round) {
        for (int node = 1; round > 0 && node <= kNodes; ++node) restart(cluster, load, node, newer);
        restart(cluster, load, cluster.await_leader(1), newer);
    }
    load.finish();
    stop_leader_after_follower(cluster);
    check_backups(older, newer, before, after);
}

}  // namespace

int main(int argc, char** argv) {
    Release newer{argc > 1 ? argv[1] : "build/release/aerolith", {}};
    const Release older{argc > 3 ? argv[3] : newer.binary, {}};
    if (argc <= 3) newer.options = {"--simulate-next-release"};
    return run_test([&] { run(older, newer, argc > 2 ? std::atoi(argv[2]) : 1); });
}

// The number of messages that a statement sends.
#include <fmt/format.h>

#include <future>

#include "cluster/shared/shared_cluster.h"

namespace aerolith::testing {
namespace {

constexpr int kFollower = 2;
constexpr long long kMaxMessages = 30;

std::string answer(Connection& connection, const std::string& sql) {
    const Answer result = connection.execute(sql);
    expect(result.ok(), fmt::format("{}: {}", sql, result.summary()));
    return result.rows.empty() ? "" : result.rows[0][0].value_or("");
}

void on_every_node(Cluster& cluster, const std::function<void(Connection&)>& work) {
    std::vector<std::future<void>> clients;
    for (int node = 1; node <= cluster.size(); ++node)
        clients.push_back(
            std::async(std::launch::async, [&, node] { work(*connect(cluster, node)); }));
    for (std::future<void>& client : clients) client.get();
}

/// Heartbeats add messages in proportion to the time that a statement takes, so the statement is
/// repeated until one run is within the limit.
void expect_few_messages(Connection& connection, const std::string& sql,
                         long long max_messages = kMaxMessages) {
    constexpr int kAttempts = 200;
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
        if (messages <= max_messages) return fmt::print("{} messages: {}\n", messages, sql);
    }
    expect(false, fmt::format("{} messages: {}", messages, sql));
}

/// Spreads the rows of a table over the nodes, with a single copy of each.
constexpr std::string_view kSpread = "WITH (sharding = 'hash', shards = 3, replicas = 1)";
/// Allows for the heartbeats of three more Raft groups. A call for each remote row would take at least 260.
constexpr long long kMaxSpreadMessages = 150;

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

void remote_rows_are_batched(Cluster& cluster) {
    const ConnectionPtr follower = connect(cluster, kFollower);
    answer(*follower, fmt::format("CREATE TABLE parent (k int PRIMARY KEY) {}", kSpread));
    answer(*follower, "INSERT INTO parent SELECT generate_series(1, 2000)");
    answer(*follower, fmt::format("CREATE TABLE t (k int PRIMARY KEY REFERENCES parent, u int "
                                  "UNIQUE, n int DEFAULT 0) {}",
                                  kSpread));
    const auto insert = [](int first, int last) {
        return fmt::format("INSERT INTO t SELECT g, g FROM generate_series({}, {}) g ", first,
                           last);
    };
    answer(*follower, insert(1, 1000));
    const std::string half_new = insert(601, 1400);
    for (const std::string& sql :
         {insert(1001, 1800), half_new + "ON CONFLICT (k) DO UPDATE SET n = t.n + 1",
          half_new + "ON CONFLICT (u) DO UPDATE SET n = t.n + 1",
          half_new + "ON CONFLICT (k) DO NOTHING", half_new + "ON CONFLICT (u) DO NOTHING",
          std::string("UPDATE t SET u = u + 5000 WHERE k <= 800")})
        expect_few_messages(*follower, sql, kMaxSpreadMessages);
    answer(*follower, "DROP TABLE t, parent");
}

/// A remote row that was cached under a lock must be read again once the lock no longer protects it.
void cached_rows_are_not_stale(Cluster& cluster) {
    const ConnectionPtr first = connect(cluster, kFollower), second = connect(cluster, 1);
    answer(*first, fmt::format("CREATE TABLE cached (k int PRIMARY KEY, n int) {}", kSpread));
    answer(*first, "INSERT INTO cached SELECT generate_series(1, 12), 0");
    int updates = 0;
    for (const std::string lock : {"SELECT 1 FROM cached FOR KEY SHARE",
                                   "SAVEPOINT s; SELECT 1 FROM cached FOR UPDATE; ROLLBACK TO s"}) {
        for (int k = 1; k <= 12; ++k) {
            const std::string update = fmt::format("UPDATE cached SET n = n + 1 WHERE k = {}", k);
            answer(*first, "BEGIN; " + lock);
            answer(*second, update);
            answer(*first, update + "; COMMIT");
            answer(*first, "BEGIN ISOLATION LEVEL REPEATABLE READ; " + lock);
            answer(*second, update);
            expect(!first->execute(update).ok(), "a concurrent update was overlooked");
            answer(*first, "ROLLBACK");
            updates += 3;
        }
    }
    expect_everywhere(cluster, "SELECT sum(n) FROM cached", std::to_string(updates));
}

void routines_are_batched(Cluster& cluster) {
    const ConnectionPtr follower = connect(cluster, kFollower);
    answer(*follower, R"(
        CREATE TABLE t (k int PRIMARY KEY, n int DEFAULT 0);
        INSERT INTO t (k) SELECT generate_series(1, 1000);
        CREATE TABLE audit (id bigserial PRIMARY KEY, k int);
        CREATE FUNCTION audited() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN INSERT INTO audit (k) VALUES (NEW.k); RETURN NEW; END';
        CREATE TRIGGER audited AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION audited())");
    for (const int rows : {200, 800}) {
        // Triggers fetch growing blocks, so four times the rows take one more round of calls.
        expect_few_messages(*follower, fmt::format("UPDATE t SET n = n + 1 WHERE k <= {}", rows),
                            rows == 200 ? kMaxMessages : kMaxMessages + 10);
        expect_few_messages(*follower,
                            fmt::format("DO 'DECLARE v int; BEGIN FOR i IN 1..{} LOOP "
                                        "SELECT n INTO v FROM t WHERE k = i; END LOOP; END'",
                                        rows));
    }
    expect_everywhere(
        cluster, "SELECT count(*) = (SELECT sum(n) FROM t) AND max(id) = count(*) FROM audit", "t");
}

/// Triggers, loops and cascades cannot know their rows in advance, so they lock them under a lease.
void row_locks_are_leased(Cluster& cluster) {
    const ConnectionPtr follower = connect(cluster, kFollower);
    answer(*follower, R"(
        DROP TRIGGER audited ON t;
        UPDATE t SET n = 0;
        CREATE TABLE totals (k int PRIMARY KEY, n int DEFAULT 0);
        INSERT INTO totals (k) SELECT generate_series(1, 1000);
        CREATE TABLE tokens (id uuid PRIMARY KEY);
        CREATE FUNCTION totalled() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN UPDATE totals SET n = n + 1 WHERE k = 1001 - NEW.k; RETURN NEW; END';
        CREATE TRIGGER totalled BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION totalled())");
    const auto loop = [](int rows, const char* body) {
        return fmt::format("DO 'BEGIN FOR i IN 1..{} LOOP {}; END LOOP; END'", rows, body);
    };
    for (const int rows : {200, 800}) {
        expect_few_messages(*follower, fmt::format("UPDATE t SET n = n + 1 WHERE k <= {}", rows));
        expect_few_messages(*follower, loop(rows, "UPDATE totals SET n = n WHERE k = i"));
        expect_few_messages(*follower, loop(rows, "INSERT INTO tokens VALUES (gen_random_uuid())"));
    }
    on_every_node(cluster, [&](Connection& connection) {
        for (int round = 0; round < 10; ++round)
            answer(connection, loop(100, "UPDATE t SET n = n + 1 WHERE k = 900 + i"));
    });
    expect_everywhere(cluster, "SELECT sum(n) FROM t WHERE k > 900", "3000");
    expect_everywhere(cluster, "SELECT sum(n) = (SELECT sum(n) FROM t) FROM totals", "t");
}

/// A function that has taken a lock must see the writes of its previous holder.
void locks_order_the_reads_of_routines(Cluster& cluster) {
    constexpr int kRounds = 60;
    scalar(cluster, 1, R"(
        CREATE TABLE numbered (n int);
        CREATE FUNCTION add_next() RETURNS void LANGUAGE plpgsql AS 'BEGIN
            PERFORM count(*) FROM numbered;
            PERFORM pg_advisory_xact_lock(1);
            INSERT INTO numbered SELECT count(*) FROM numbered; END')");
    on_every_node(cluster, [](Connection& connection) {
        for (int round = 0; round < kRounds; ++round) answer(connection, "SELECT add_next()");
    });
    expect_everywhere(cluster, "SELECT count(DISTINCT n) FROM numbered",
                      std::to_string(cluster.size() * kRounds));
}

/// Every node upserts the same keys. In each round, half of the keys are new.
void concurrent_upserts_lose_nothing(Cluster& cluster, std::string_view options) {
    constexpr int kRounds = 30;
    scalar(cluster, 1,
           fmt::format("CREATE TABLE counted (id serial PRIMARY KEY, k int UNIQUE, n int) {}",
                       options));
    on_every_node(cluster, [](Connection& connection) {
        for (int round = 0; round < kRounds; ++round)
            answer(
                connection,
                fmt::format("INSERT INTO counted (k, n) SELECT g, 1 FROM generate_series({}, {}) g "
                            "ON CONFLICT (k) DO UPDATE SET n = counted.n + 1",
                            round * 10, round * 10 + 19));
    });
    expect_everywhere(cluster, "SELECT count(*) || ' ' || sum(n) FROM counted",
                      fmt::format("{} {}", kRounds * 10 + 10, cluster.size() * kRounds * 20));
    scalar(cluster, 1, "DROP TABLE counted");
}

}  // namespace

void test_messages(Cluster& cluster) {
    writes_are_batched(cluster);
    routines_are_batched(cluster);
    row_locks_are_leased(cluster);
    locks_order_the_reads_of_routines(cluster);
    concurrent_upserts_lose_nothing(cluster, "");
    concurrent_upserts_lose_nothing(cluster, kSpread);
    scalar(cluster, 1, "DROP TABLE t");
    remote_rows_are_batched(cluster);
    cached_rows_are_not_stale(cluster);
}

}  // namespace aerolith::testing

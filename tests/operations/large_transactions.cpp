// Transactions that exceed the server's memory, and the disk space of deleted rows.
#include <signal.h>

#include <filesystem>
#include <random>

#include "harness/failpoint.h"
#include "harness/seed.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

constexpr int kSpilledRows = 6000;

void create_spilled_table(Client& client) {
    client.ask(
        fmt::format("CREATE TABLE t (id int PRIMARY KEY, round int, code text UNIQUE); CREATE "
                    "INDEX ON t (round);"
                    "INSERT INTO t SELECT g, 0, md5(g::text) FROM generate_series(1, {}) g;"
                    "CREATE TABLE rounds (round int PRIMARY KEY); INSERT INTO rounds VALUES (0)",
                    kSpilledRows));
}

std::string spilled_round(int round) {
    return fmt::format(
        "UPDATE t SET round = {0}, code = md5(id || ' {0}'); INSERT INTO rounds VALUES ({0})",
        round);
}

/// Returns the last committed round, after checking that the table and its indexes are wholly of that round.
int committed_round(Client& client) {
    const std::string round = client.ask("SELECT max(round) FROM rounds");
    client.ask("SET enable_seqscan = off");
    for (const std::string& condition :
         {"id > 0 AND round + 0 = " + round, std::string("round >= 0"), "round = " + round,
          std::string("code > ''")})
        client.expect_rows("SELECT count(*) FROM t WHERE " + condition,
                           std::to_string(kSpilledRows));
    return std::stoi(round);
}

std::string metric_query(const std::string& name) {
    return fmt::format("SELECT max(value)::bigint FROM aerolith.node_metrics WHERE name = '{}'",
                       name);
}

void await_no_leftovers(const std::filesystem::path& data) {
    for (const char* directory : {"spill", "store/staged"}) {
        std::error_code missing;
        wait_until([&] { return std::filesystem::is_empty(data / directory, missing) || missing; },
                   fmt::format("files remain in {}/{}", data.string(), directory));
    }
}

std::string data_directory_of(Client& client) {
    return client.ask("SHOW data_directory");
}

/// Runs an undisturbed round, and returns a source of delays that spread over a little more than its time.
auto random_moments(Client& client, int round, std::mt19937& random) {
    const auto began = std::chrono::steady_clock::now();
    client.ask(spilled_round(round));
    const auto took = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::steady_clock::now() - began);
    return [took, &random] { inject_delay(took * static_cast<int>(random() % 120) / 100); };
}

/// The log of a single node names table files that other nodes do not have.
void grow_into_cluster(const std::string& binary) {
    Cluster standalone(binary, 1, {"--write-memory=64KB"});
    standalone.signal(1, SIGKILL);
    std::filesystem::remove_all(standalone.data(1));
    standalone.start(1);
    standalone.wait_until_it_answers(1);
    Client client(standalone.conninfo(1));
    create_spilled_table(client);
    client.ask(spilled_round(1));
    standalone.signal(1, SIGKILL);

    Cluster cluster(binary, 0);
    cluster.add_founder(standalone.data(1));
    Client joined(cluster.conninfo(cluster.add_node()));
    expect(committed_round(joined) == 1, "the new node lacks a staged commit");
}

void crash_single_node(const std::string& binary, int crashes, std::mt19937& random) {
    const auto server =
        start_server({.binary = binary, .options = {"--write-memory=64KB", "--failpoints"}});
    std::optional<Client> client(std::in_place, server->conninfo());
    const std::string data = data_directory_of(*client);
    create_spilled_table(*client);
    const auto pause_randomly = random_moments(*client, 1, random);
    {
        Failpoint staged(data, "commit.staged");
        client->connection().send(spilled_round(2));
        staged.wait_until_reached(client->connection());
        Client other(server->conninfo());
        other.ask("CREATE TABLE small AS SELECT 1");
        expect(committed_round(other) == 1, "staged rows are visible");
        expect(other.ask(metric_query("spill_file_bytes")) != "0", "nothing has spilled");
        client->connection().cancel();
        expect(client->connection().receive()->sqlstate == "57014", "COMMIT was not cancelled");
        await_no_leftovers(data);
        client->connection().send(spilled_round(2));
        wait_until(
            [&] { return std::filesystem::file_size(data + "/failpoints/commit.staged") > 1; },
            "the second commit does not reach the failpoint");
        server->restart(true);
    }
    int last = 1, commits = 0;
    for (int round = 3; round < 3 + crashes; ++round) {
        client.emplace(server->conninfo());
        const int now = committed_round(*client);
        expect(now == last || (now == round - 1 && round > 3), "a commit was lost or invented");
        commits += now != last;
        last = now;
        await_no_leftovers(data);
        client->connection().send(spilled_round(round));
        pause_randomly();
        const std::optional<Answer> answer = client->connection().receive({});
        if (answer && answer->ok()) last = round, ++commits;
        server->restart(true);
    }
    fmt::print("single node: {} of {} interrupted transactions committed\n", commits, crashes);
}

void crash_cluster(const std::string& binary, int crashes, std::mt19937& random) {
    Cluster cluster(binary, 3, {"--write-memory=64KB"});
    const auto on_new_connection = [&](int node, const auto& work) {
        await(cluster, node, "SELECT 1", "1");
        Client client(cluster.conninfo(node));
        return work(client);
    };
    on_new_connection(1, create_spilled_table);
    scalar(cluster, 1, "ALTER TABLE t SPLIT INTO 3");
    const auto pause_randomly =
        on_new_connection(2, [&](Client& client) { return random_moments(client, 1, random); });
    int last = 1, commits = 0;
    for (int round = 2; round < 2 + crashes; ++round) {
        const int gateway = 1 + static_cast<int>(random() % 3);
        const int victim =
            random() % 3 ? cluster.await_leader(gateway) : 1 + static_cast<int>(random() % 3);
        Client client(cluster.conninfo(gateway));
        client.connection().send(spilled_round(round));
        pause_randomly();
        cluster.signal(victim, SIGKILL);
        const Answer answer = client.connection().receive().value();
        expect(answer.ok() || is_of_failover(answer), answer.summary());
        cluster.start(victim);
        cluster.wait_until_it_answers(victim);
        // Waits for the locks of the transaction, so that its outcome is decided.
        retry(cluster, victim, "BEGIN; LOCK t, rounds; COMMIT");
        const int now = on_new_connection(victim, committed_round);
        expect(answer.ok() ? now == round
                           : now == last || (now == round && !answer.sqlstate.starts_with("40001")),
               fmt::format("round {} is committed after: {}", now, answer.summary()));
        commits += now != last;
        last = now;
    }
    for (int node = 1; node <= 3; ++node) {
        expect(on_new_connection(node, committed_round) == last, "the nodes differ");
        await_no_leftovers(cluster.data(node));
    }
    fmt::print("three nodes: {} of {} interrupted transactions committed\n", commits, crashes);
}

void exceed_memory_limit(const std::string& binary) {
    // The table and the index take 300 MB each.
    const auto server =
        start_server({.binary = binary, .options = {"--memory-limit=256MB", "--no-history"}});
    Client client(server->conninfo());
    client.ask("CREATE TABLE t (id int PRIMARY KEY, n int, body text)");
    client.ask(
        "INSERT INTO t SELECT g, 0, (SELECT string_agg(md5(i::text), '') FROM generate_series(1, "
        "60) i) || g "
        "FROM generate_series(1, 160000) g");
    client.ask("CREATE INDEX ON t (reverse(body))");
    client.ask("UPDATE t SET n = 1");
    client.expect_rows("SELECT sum(n) FROM t", "160000");
    client.ask("DELETE FROM t");
    // No statement follows that could trigger the cleanup.
    client.await_rows(fmt::format("SELECT ({}) < 1000000", metric_query("store_table_bytes")), "t");
}

void reclaim_space(const std::string& kind, const std::string& binary) {
    const auto server =
        start_server({.server = kind, .binary = binary, .options = {"--no-history"}});
    Client client(server->conninfo());
    for (const char* table : {"deleted", "truncated", "dropped"})
        client.ask(
            fmt::format("CREATE TABLE {} AS SELECT g, md5(g::text) || md5(g || 'x') AS a FROM "
                        "generate_series(1, 50000) g",
                        table));
    client.ask("CREATE TABLE kept AS SELECT 1; CREATE TABLE restored AS SELECT 2");
    client.ask("BEGIN; TRUNCATE kept; DROP TABLE restored; PREPARE TRANSACTION 'undone'");
    client.ask("ROLLBACK PREPARED 'undone'");
    client.ask("CHECKPOINT");
    const std::string bytes = metric_query("store_table_bytes");
    client.expect_rows(fmt::format("SELECT ({}) > 9000000", bytes), "t");
    client.ask("DELETE FROM deleted; TRUNCATE truncated");
    client.ask("BEGIN; DROP TABLE dropped; PREPARE TRANSACTION 'done'");
    client.ask("COMMIT PREPARED 'done'");
    client.await_rows(fmt::format("SELECT ({}) < 1000000", bytes), "t");
    client.expect_rows("TABLE kept UNION ALL TABLE restored", "1 2");
}

}  // namespace

void large_transactions(const std::string& binary, const std::string& crashes) {
    const unsigned seed = choose_seed();
    fmt::print("seed {}\n", seed);
    std::mt19937 random(seed);
    grow_into_cluster(binary);
    crash_single_node(binary, crashes.empty() ? 10 : std::stoi(crashes), random);
    crash_cluster(binary, crashes.empty() ? 5 : std::stoi(crashes), random);
}

void disk_space(const std::string& binary, const std::string&) {
    exceed_memory_limit(binary);
    for (const char* kind : {"aerolith", "cluster"}) reclaim_space(kind, binary);
}

}  // namespace aerolith::testing

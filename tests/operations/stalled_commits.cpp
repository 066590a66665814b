// Statements that wait for a log which makes no progress: they end, and no update is lost.
#include <signal.h>

#include "harness/failpoint.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

void expect_answer(Client& client, const std::string& sqlstate) {
    const std::optional<Answer> answer = client.connection().receive();
    expect(answer && answer->sqlstate == sqlstate,
           fmt::format("{}, not {}", answer ? answer->summary() : "no answer", sqlstate));
}

void stalled_single_node(const std::string& binary) {
    const auto server = start_server({.binary = binary, .options = {"--failpoints"}});
    const std::string conninfo = server->conninfo();
    Client admin(conninfo), first(conninfo), cancelled(conninfo), terminated(conninfo),
        preparing(conninfo), waiter(conninfo);
    admin.ask(
        "CREATE TABLE counter (id int PRIMARY KEY, n int) WITH (autovacuum_enabled = off);"
        "INSERT INTO counter SELECT generate_series(1, 4), 0;"
        "CREATE TABLE altered (a int); CREATE SEQUENCE numbers");
    cancelled.ask("BEGIN; UPDATE counter SET n = n + 1 WHERE id = 2");
    terminated.ask("BEGIN; ALTER TABLE altered RENAME a TO b");
    preparing.ask("BEGIN; UPDATE counter SET n = n + 1 WHERE id = 3");

    // The first commit may write the log on its own thread; the others queue behind it.
    Failpoint stall(admin.ask("SHOW data_directory"), "log.entries_written");
    first.connection().send("UPDATE counter SET n = n + 1 WHERE id = 1");
    stall.wait_until_reached(first.connection());
    for (Client* client : {&cancelled, &terminated}) {
        client->connection().send("COMMIT");
        admin.await_rows(
            fmt::format("SELECT wait_event IS NOT NULL AND state = 'active' FROM pg_stat_activity "
                        "WHERE pid = {}",
                        client->connection().process_id()),
            "t");
    }
    cancelled.connection().cancel();
    admin.ask(fmt::format("SELECT pg_terminate_backend({})", terminated.connection().process_id()));
    preparing.connection().send("PREPARE TRANSACTION 'late'");
    waiter.connection().send("SELECT nextval('numbers')");
    for (Client* client : {&preparing, &waiter})
        admin.await_rows(fmt::format("SELECT state FROM pg_stat_activity WHERE pid = {}",
                                     client->connection().process_id()),
                         "active");
    expect_answer(cancelled, "40003");
    expect_answer(terminated, "40003");
    // This one waits for the sequence behind the other.
    admin.ask("SET statement_timeout = '100ms'");
    admin.expect_error("SELECT nextval('numbers')", "57014");
    admin.ask("RESET statement_timeout");
    waiter.connection().cancel();
    preparing.connection().cancel();
    expect_answer(waiter, "57014");
    expect_answer(preparing, "40003");

    for (const char* id : {"2", "3"})
        cancelled.expect_error(
            fmt::format("SELECT * FROM counter WHERE id = {} FOR UPDATE NOWAIT", id), "55P03");
    cancelled.expect_error("BEGIN; LOCK altered IN ACCESS SHARE MODE NOWAIT", "55P03");
    cancelled.ask("ROLLBACK");
    cancelled.expect_rows("SELECT n FROM counter WHERE id = 4 FOR UPDATE NOWAIT", "0");
    waiter.connection().send("UPDATE counter SET n = n + 10 WHERE id = 2");
    admin.await_rows("SELECT count(*) FROM pg_locks WHERE NOT granted", "1");

    stall.release();
    expect_answer(first, "");
    expect_answer(waiter, "");
    admin.expect_rows("SELECT count(b) FROM altered", "0");
    admin.expect_error("SELECT * FROM counter WHERE id = 3 FOR UPDATE NOWAIT", "55P03");
    admin.ask("COMMIT PREPARED 'late'");
    admin.expect_rows("SELECT n FROM counter ORDER BY id FOR UPDATE NOWAIT", "1 11 1 0");
}

/// The row locks and the table files of a large commit outlive the session's wait.
void stalled_large_commit(const std::string& binary) {
    const auto server =
        start_server({.binary = binary, .options = {"--failpoints", "--write-memory=16KB"}});
    const std::string conninfo = server->conninfo();
    Client admin(conninfo), large(conninfo), waiter(conninfo);
    admin.ask(
        "CREATE TABLE counter (id int PRIMARY KEY, n int) WITH (autovacuum_enabled = off);"
        "INSERT INTO counter SELECT generate_series(1, 5000), 0");
    large.ask("BEGIN; UPDATE counter SET n = 1 WHERE id > 1");
    waiter.connection().send("UPDATE counter SET n = n + 10 WHERE id = 2");
    admin.await_rows("SELECT count(*) FROM pg_locks WHERE NOT granted", "1");

    Failpoint stall(admin.ask("SHOW data_directory"), "log.entries_written");
    large.connection().send("COMMIT");
    stall.wait_until_reached(large.connection());
    large.connection().cancel();
    expect_answer(large, "40003");
    admin.expect_error("SELECT * FROM counter WHERE id = 3 FOR UPDATE NOWAIT", "55P03");
    stall.release();
    expect_answer(waiter, "");
    admin.expect_rows("SELECT sum(n) FROM (TABLE counter FOR UPDATE) locked", "5009");
}

/// Three of five nodes stop, so that the leader and one follower still reach each other.
void lost_quorum(const std::string& binary, const std::string& configuration) {
    Cluster cluster(binary, 5, {}, nullptr, configuration);
    retry(cluster, 1,
          "CREATE TABLE IF NOT EXISTS counter (id int PRIMARY KEY, n int);"
          "INSERT INTO counter SELECT generate_series(1, 3), 0 ON CONFLICT DO NOTHING");
    // While a group still has only its first three voters, two nodes can be a quorum.
    for (int node = 1; node <= 5; ++node)
        await(cluster, node,
              "SELECT bool_and(voters = 5) FROM (SELECT count(*) FILTER (WHERE role = 'voter') "
              "AS voters FROM aerolith.replicas GROUP BY consensus_group) each_group",
              "t");
    const int leader = cluster.await_leader(1), follower = leader % 5 + 1;
    Client at_leader(cluster.conninfo(leader)), at_follower(cluster.conninfo(follower)),
        impatient(cluster.conninfo(leader));
    at_leader.ask("BEGIN; UPDATE counter SET n = n + 1 WHERE id = 1");
    at_follower.ask("BEGIN; UPDATE counter SET n = n + 1 WHERE id = 2");
    impatient.ask("BEGIN; UPDATE counter SET n = n + 1 WHERE id = 3; SET statement_timeout = '1s'");
    const auto for_majority = [&](const auto& action) {
        for (int node = 1; node <= 5; ++node)
            if (node != leader && node != follower) action(node);
    };
    for_majority([&](int node) { cluster.signal(node, SIGSTOP); });
    for (Client* client : {&at_leader, &at_follower, &impatient})
        client->connection().send("COMMIT");
    // If the leader has stepped down before a commit reached it, that one has certainly failed.
    std::vector<bool> is_unknown;
    for (Client* client : {&at_leader, &at_follower, &impatient}) {
        const std::optional<Answer> answer = client->connection().receive();
        expect(answer.has_value(), "a commit without a quorum hangs");
        expect(!answer->ok(), "a commit without a quorum succeeds");
        is_unknown.push_back(answer->sqlstate == "40003");
        expect(is_unknown.back() || answer->sqlstate.starts_with("57"), answer->summary());
        std::printf("COMMIT without a quorum: %s\n", answer->summary().c_str());
    }
    for_majority([&](int node) { cluster.signal(node, SIGCONT); });
    // Once a row can be locked, its commit is decided, and the row stays as it is.
    for (std::size_t id = 1; id <= is_unknown.size(); ++id) {
        const std::string read = fmt::format("SELECT n FROM counter WHERE id = {}", id);
        Answer locked;
        wait_until(
            [&] { return (locked = at_leader.connection().execute(read + " FOR UPDATE")).ok(); },
            [&] { return locked.summary(); });
        const std::string value = *locked.rows.at(0).at(0);
        expect(value == "0" || (value == "1" && is_unknown[id - 1]), "n is " + value);
        retry(cluster, leader, "COMMENT ON TABLE counter IS 'later commit'");
        await(cluster, follower, read, value);
    }
}

}  // namespace

void stalled_commits(const std::string& binary, const std::string& configuration) {
    stalled_single_node(binary);
    stalled_large_commit(binary);
    lost_quorum(binary, configuration);
}

}  // namespace aerolith::testing

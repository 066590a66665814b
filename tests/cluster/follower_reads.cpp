// cluster_follower_reads <binary>: see README.md.
#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <stdexcept>
#include <thread>

#include "harness/cluster.h"
#include "harness/connection.h"

using namespace aerolith::testing;
using namespace std::chrono_literals;

namespace {

using ConnectionPtr = std::unique_ptr<Connection>;

void expect(bool holds, const std::string& what) {
    if (!holds) throw std::runtime_error(what);
}

Answer answer_of(Connection& connection, const std::string& sql) {
    Answer answer = connection.execute(sql);
    expect(answer.ok(), sql + ": " + answer.summary());
    return answer;
}

ConnectionPtr connect(const Cluster& cluster, int node, bool follower) {
    std::string problem;
    ConnectionPtr connection = Connection::open(cluster.conninfo(node), &problem);
    expect(connection != nullptr, problem);
    if (follower) answer_of(*connection, "SET read_from = 'follower'");
    return connection;
}

int other_than(int node) {
    return node == 1 ? 2 : 1;
}

/// Bind plans a statement again, at a node that may have applied the DROP but not yet the CREATE.
void prepared_statement_finds_new_table(Cluster& cluster) {
    const int leader = cluster.await_leader(1);
    ConnectionPtr writer = connect(cluster, leader, false);
    answer_of(*writer, "CREATE TABLE renewed ()");
    for (int node = 1; node <= 3; ++node) {
        const std::unique_ptr<PGconn, decltype(&PQfinish)> reader(
            PQconnectdb(cluster.conninfo(node).c_str()), PQfinish);
        const auto check = [&](PGresult* result) {
            const ExecStatusType status = PQresultStatus(result);
            PQclear(result);
            expect(status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK,
                   PQerrorMessage(reader.get()));
        };
        check(PQprepare(reader.get(), "all", "TABLE renewed", 0, nullptr));
        for (int round = 0; round < 10; ++round) {
            answer_of(*writer, "DROP TABLE renewed");
            check(PQexec(reader.get(), "SELECT count(*) FROM pg_class"));
            answer_of(*writer, "CREATE TABLE renewed ()");
            check(PQexecPrepared(reader.get(), "all", 0, nullptr, nullptr, nullptr, 0));
        }
    }
}

void reads_what_it_has(Cluster& cluster) {
    const int leader = cluster.await_leader(1), follower = other_than(leader);
    ConnectionPtr writer = connect(cluster, leader, false);
    ConnectionPtr reader = connect(cluster, follower, true);
    answer_of(*writer, "CREATE TABLE t (id int PRIMARY KEY, v int)");
    // Its own writes at once, others' eventually.
    Stopwatch::Seconds longest_lag{0};
    for (int n = 1; n <= 50; ++n) {
        answer_of(*reader, fmt::format("INSERT INTO t VALUES ({}, 0)", n));
        expect(answer_of(*reader, "SELECT count(*) FROM t").rows[0][0] == std::to_string(n),
               "a session does not see what it has committed");
        answer_of(*writer, fmt::format("UPDATE t SET v = {0} WHERE id = {0}", n));
        const Stopwatch lag;
        const std::string look = fmt::format("SELECT v FROM t WHERE id = {}", n);
        wait_until([&] { return answer_of(*reader, look).rows[0][0] == std::to_string(n); },
                   "a follower's reads stay behind");
        longest_lag = std::max(longest_lag, lag.elapsed());
    }
    report_latency("lag of follower reads", longest_lag, 1s);
    answer_of(*reader, "BEGIN");
    answer_of(*reader, "UPDATE t SET v = -1 WHERE id = 1");
    expect(answer_of(*reader, "SELECT v FROM t WHERE id = 1").rows[0][0] == "-1",
           "a transaction does not see its own write");
    answer_of(*reader, "ROLLBACK");
    answer_of(*reader, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    const Answer before = answer_of(*reader, "SELECT sum(v) FROM t");
    answer_of(*writer, "UPDATE t SET v = v + 1");
    ConnectionPtr observer = connect(cluster, follower, true);
    wait_until([&] { return answer_of(*observer, "SELECT sum(v) FROM t").rows != before.rows; },
               "the follower does not apply an update");
    expect(answer_of(*reader, "SELECT sum(v) FROM t").rows == before.rows,
           "a snapshot changes within a transaction");
    answer_of(*reader, "COMMIT");
}

/// Tables change while they are read without locks.
void tables_may_change_meanwhile(Cluster& cluster) {
    const int leader = cluster.await_leader(1);
    std::atomic<bool> done{false};
    std::string problem;
    std::thread changes([&] {
        ConnectionPtr writer = connect(cluster, leader, false);
        for (int i = 0; i < 30 && problem.empty(); ++i) {
            for (const char* sql :
                 {"ALTER TABLE t ADD COLUMN more text DEFAULT 'x'",
                  "INSERT INTO t (id, v, more) SELECT max(id) + 1, 1, 'y' FROM t",
                  "ALTER TABLE t DROP COLUMN more", "ALTER TABLE t ALTER COLUMN v TYPE bigint",
                  "ALTER TABLE t ALTER COLUMN v TYPE int", "DELETE FROM t WHERE id > 50"}) {
                Answer answer = writer->execute(sql);
                if (!answer.ok()) problem = sql + (": " + answer.summary());
            }
        }
        done = true;
    });
    ConnectionPtr reader = connect(cluster, other_than(leader), true);
    std::string wrong;
    while (!done && wrong.empty()) {
        Answer answer = reader->execute("SELECT * FROM t WHERE id <= 50");
        if (!answer.ok())
            wrong = answer.summary();
        else if (answer.rows.size() != 50)
            wrong = fmt::format("{} rows instead of 50", answer.rows.size());
    }
    changes.join();
    expect(problem.empty(), problem);
    expect(wrong.empty(), "reading a table that changes: " + wrong);
}

/// Both other nodes are stopped, so a statement that needs any leader cannot succeed.
void needs_no_leader(Cluster& cluster) {
    const int leader = cluster.await_leader(1), follower = other_than(leader);
    ConnectionPtr reader = connect(cluster, follower, true);
    // Not the reader's: it may be behind, and a read of a moment is not.
    const Answer before = answer_of(*connect(cluster, follower, false), "SELECT sum(v) FROM t");
    const Answer moment = answer_of(*reader, "SELECT clock_timestamp(), pg_sleep(0.002)");
    answer_of(*reader, "UPDATE t SET v = v + 1000");
    for (int node = 1; node <= cluster.size(); ++node)
        if (node != follower) cluster.signal(node, SIGSTOP);
    // A moment that the node has seen pass needs no leader either.
    const Answer then = reader->execute(
        fmt::format("SELECT sum(v) FROM t AS OF SYSTEM TIME '{}'", *moment.rows[0][0]));
    const Stopwatch reads;
    for (int i = 0; i < 20; ++i) answer_of(*reader, "SELECT count(*) FROM t");
    // Nor does what is about the session alone.
    for (const char* sql : {"SET statement_timeout = '1h'", "SHOW statement_timeout",
                            "RESET statement_timeout", "LISTEN c", "UNLISTEN c"})
        answer_of(*reader, sql);
    report_latency("20 follower reads without a leader", reads.elapsed(), 250ms);
    for (int node = 1; node <= cluster.size(); ++node) cluster.signal(node, SIGCONT);
    expect(then.rows == before.rows, "AS OF SYSTEM TIME at a follower: " + then.summary());
    cluster.wait_until_it_answers(leader);
}

void obeys_max_staleness(Cluster& cluster) {
    const int leader = cluster.await_leader(1), follower = other_than(leader);
    ConnectionPtr writer = connect(cluster, leader, false);
    ConnectionPtr reader = connect(cluster, follower, true);
    const std::string look = "SELECT v FROM t WHERE id = 1";
    for (int n = 0; n < 60; ++n) {
        const int millis = n % 3;
        answer_of(*reader, fmt::format("SET aerolith.max_follower_staleness = {}", millis));
        answer_of(*writer, fmt::format("UPDATE t SET v = {} WHERE id = 1", n));
        answer_of(*writer, fmt::format("SELECT pg_sleep({} / 1000.0)", millis));
        expect(answer_of(*reader, look).rows[0][0] == std::to_string(n),
               "a follower read is staler than its limit");
    }
    ConnectionPtr fixed = connect(cluster, follower, true);
    answer_of(*fixed, "SET aerolith.max_follower_staleness = 0");
    answer_of(*fixed, "BEGIN ISOLATION LEVEL REPEATABLE READ");
    answer_of(*fixed, look);
    for (int node = 1; node <= cluster.size(); ++node)
        if (node != follower) cluster.signal(node, SIGSTOP);
    answer_of(*fixed, look);
    answer_of(*reader, "SET aerolith.max_follower_staleness = '1h'");
    answer_of(*reader, look);
    answer_of(*reader, "SELECT pg_sleep(0.02)");
    answer_of(*reader, "SET aerolith.max_follower_staleness = '10ms'");
    answer_of(*reader, "SET statement_timeout = '200ms'");
    const Answer stale = reader->execute(look);
    for (int node = 1; node <= cluster.size(); ++node) cluster.signal(node, SIGCONT);
    expect(stale.sqlstate == "57014",
           "a stale node does not wait for the leader: " + stale.summary());
    cluster.wait_until_it_answers(leader);
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) {
        fmt::print(stderr, "usage: cluster_follower_reads BINARY\n");
        return 2;
    }
    try {
        // A follower serves reads only until its election timeout expires.
        Cluster cluster(argv[1], 3, {"--timeout-scale=100"});
        reads_what_it_has(cluster);
        tables_may_change_meanwhile(cluster);
        prepared_statement_finds_new_table(cluster);
        needs_no_leader(cluster);
        obeys_max_staleness(cluster);
    } catch (const std::exception& problem) {
        fmt::print(stderr, "FAILED {}\n", problem.what());
        return 1;
    }
    fmt::print("ok\n");
    return 0;
}

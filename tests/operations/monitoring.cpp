// What a cluster tells of itself, at any node and on the HTTP port.
#include <curl/curl.h>
#include <signal.h>

#include "operations.h"

namespace aerolith::testing {
namespace {

constexpr const char* kWatcher = "watcher:sees all";

/// "200 alive\n"; "0 " when nobody answers. `login` is "user:password".
std::string http_get(int port, const std::string& path, const char* login = nullptr,
                     const char* header = nullptr) {
    std::string body;
    long status = 0;
    CURL* curl = curl_easy_init();
    curl_slist* headers = header ? curl_slist_append(nullptr, header) : nullptr;
    curl_easy_setopt(curl, CURLOPT_URL, fmt::format("http://127.0.0.1:{}{}", port, path).c_str());
    curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
    curl_easy_setopt(curl, CURLOPT_USERPWD, login);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &body);
    curl_easy_setopt(
        curl, CURLOPT_WRITEFUNCTION, +[](char* bytes, std::size_t, std::size_t size, void* to) {
            static_cast<std::string*>(to)->append(bytes, size);
            return size;
        });
    if (curl_easy_perform(curl) == CURLE_OK)
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_cleanup(curl);
    curl_slist_free_all(headers);
    return fmt::format("{} {}", status, body);
}

void await_http(int port, const std::string& path, const std::string& part) {
    std::string seen;
    wait_until([&] { return (seen = http_get(port, path)).find(part) != seen.npos; },
               [&] { return fmt::format("{} stays without {}: {}", path, part, seen); });
}

const std::string kOfCounted = " FROM pg_stat_user_tables WHERE relname = 'counted'";

/// A node that is slow to answer is left out for that once.
void counts_add_up(Cluster& cluster) {
    Client first(cluster.conninfo(1));
    first.ask(
        "CREATE EXTENSION pg_stat_statements;"
        "CREATE TABLE counted (id int PRIMARY KEY) WITH (autovacuum_enabled = off)");
    for (int node = 1; node <= 3; ++node)
        Client(cluster.conninfo(node))
            .ask(fmt::format("INSERT INTO counted SELECT generate_series({0}01, {0}30)", node));
    first.await_rows("SELECT n_tup_ins >= 90, n_live_tup, n_mod_since_analyze" + kOfCounted,
                     "t|90|90");
    first.await_rows("SELECT calls, rows, query FROM pg_stat_statements WHERE query LIKE 'INSERT%'",
                     "3|90|INSERT INTO counted SELECT generate_series($1, $2)");
    Client second(cluster.conninfo(2));
    second.ask("ANALYZE counted");
    first.await_rows("SELECT n_live_tup, n_mod_since_analyze, analyze_count" + kOfCounted,
                     "90|0|1");
    second.ask("SELECT pg_stat_reset(), pg_stat_statements_reset()");
    first.await_rows("SELECT n_tup_ins, n_live_tup" + kOfCounted, "0|90");
    first.await_rows("SELECT count(*) FROM pg_stat_statements WHERE query LIKE 'INSERT%'", "0");
}

void prepared_counts_follow_the_outcome(Cluster& cluster) {
    Client first(cluster.conninfo(1)), second(cluster.conninfo(2));
    const std::string counts =
        "SELECT n_live_tup, n_dead_tup FROM pg_stat_user_tables WHERE relname = 'phased'";
    second.ask("CREATE TABLE phased (id int); INSERT INTO phased VALUES (1), (2), (3)");
    first.ask("BEGIN; INSERT INTO phased VALUES (4), (5); PREPARE TRANSACTION 'p'");
    second.ask("ROLLBACK PREPARED 'p'");
    first.await_rows(counts, "3|2");
    first.ask("BEGIN; TRUNCATE phased; INSERT INTO phased VALUES (6); PREPARE TRANSACTION 'p'");
    second.ask("COMMIT PREPARED 'p'");
    first.await_rows(counts, "1|0");
}

/// The figure comes from jemalloc, so the SQL files, which also run under sanitizers, cannot check it.
void planning_memory_is_counted(Cluster& cluster) {
    Client(cluster.conninfo(1))
        .ask(
            "DO $$DECLARE plan jsonb; BEGIN "
            "EXECUTE 'EXPLAIN (FORMAT json, MEMORY) SELECT 1 FROM generate_series(1, 9)' INTO "
            "plan; "
            "ASSERT plan[0]['Planning']['Memory Used']::int > 0; END$$");
}

void statistics_keep_themselves(Cluster& cluster) {
    Client client(cluster.conninfo(1)), holder(cluster.conninfo(2));
    const auto await_known_rows = [&](const char* table, const char* rows) {
        client.await_rows(fmt::format("SELECT reltuples FROM pg_class WHERE relname = '{}'", table),
                          rows);
    };
    client.ask("INSERT INTO counted SELECT generate_series(1001, 2000)");
    client.ask("CREATE TABLE locked (id int)");
    client.ask("CREATE TABLE grown (id int)");
    holder.ask("BEGIN; LOCK locked IN SHARE UPDATE EXCLUSIVE MODE");
    client.ask("INSERT INTO locked SELECT generate_series(1, 100)");
    // No node has enough of it alone.
    for (int node = 1; node <= 3; ++node)
        Client(cluster.conninfo(node)).ask("INSERT INTO grown SELECT generate_series(1, 20)");
    await_known_rows("grown", "60");
    client.expect_rows("SELECT count(*) FROM pg_stats WHERE tablename = 'locked'", "0");
    await_known_rows("counted", "90");
    holder.ask("COMMIT");
    await_known_rows("locked", "100");
    client.ask("ALTER TABLE counted RESET (autovacuum_enabled)");
    await_known_rows("counted", "1090");
    client.await_rows("SELECT autoanalyze_count > 0, n_mod_since_analyze, n_live_tup" + kOfCounted,
                      "t|0|1090");
    client.ask("CREATE STATISTICS parity ON (id % 2) FROM grown");
    client.ask("INSERT INTO grown SELECT generate_series(1, 200)");
    client.await_rows("SELECT n_distinct FROM pg_stats_ext_exprs", "2");
}

void waits_are_seen(Cluster& cluster) {
    Client observer(cluster.conninfo(1)), holder(cluster.conninfo(2)), waiter(cluster.conninfo(3));
    const int pid = waiter.connection().process_id();
    const auto expect_wait = [&](const char* held, const char* waiting, const char* event) {
        holder.ask(std::string("BEGIN; ") + held);
        waiter.connection().send(waiting);
        observer.await_rows(fmt::format("SELECT wait_event_type, wait_event, pg_blocking_pids(pid) "
                                        "FROM pg_stat_activity WHERE pid = {}",
                                        pid),
                            fmt::format("Lock|{}|{{{}}}", event, holder.connection().process_id()));
        observer.await_rows(fmt::format("SELECT count(query_id) > 0 FROM aerolith.session_history "
                                        "WHERE pid = {} AND wait_event = '{}'",
                                        pid, event),
                            "t");
        observer.await_rows(
            fmt::format("SELECT count(*) FROM aerolith.transactions WHERE pid IN ({}, {})", pid,
                        holder.connection().process_id()),
            "2");
        holder.ask("ROLLBACK");
        expect(waiter.connection().receive().has_value(), "it waits on");
    };
    expect_wait("LOCK counted", "SELECT count(*) FROM counted", "relation");
    expect_wait("DELETE FROM counted WHERE id = 101", "DELETE FROM counted WHERE id = 101",
                "transactionid");
}

/// Of a table without statistics, too.
void jobs_have_totals(Cluster& cluster) {
    Client observer(cluster.conninfo(1)), worker(cluster.conninfo(2));
    worker.ask(
        "CREATE TABLE fresh (id int PRIMARY KEY, n int) WITH (autovacuum_enabled = off);"
        "INSERT INTO fresh SELECT g, g FROM generate_series(1, 3000) g;"
        "CREATE FUNCTION gated(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS "
        "'BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN $1; END'");
    for (const char* work :
         {"ALTER TABLE fresh ALTER n TYPE bigint USING gated(id)",
          "CREATE INDEX ON fresh (gated(id))", "CREATE INDEX CONCURRENTLY ON fresh (gated(-id))"}) {
        observer.ask("SELECT pg_advisory_lock(7)");
        worker.connection().send(work);
        observer.await_rows(
            "SELECT done < total, total FROM aerolith.jobs WHERE target LIKE 'fresh%' AND finished "
            "IS NULL",
            "t|3000");
        observer.ask("SELECT pg_advisory_unlock(7)");
        const std::optional<Answer> answer = worker.connection().receive();
        expect(answer && answer->ok(), work);
    }
}

/// A manual backup at another node, followed by more jobs than any list keeps.
void backups_stay_visible(Cluster& cluster, int port) {
    const TemporaryDirectory scratch;
    Client client(cluster.conninfo(2));
    expect(http_get(port, "/metrics").find("last_backup_age") == std::string::npos,
           "a backup is reported too early");
    client.ask(fmt::format("BACKUP CLUSTER TO 'file://{}/backups'", scratch.path()));
    client.ask(fmt::format("VERIFY BACKUP IN 'file://{}/backups'", scratch.path()));
    for (int i = 0; i < 110; ++i) client.ask("ANALYZE grown");
    client.expect_rows("SELECT count(*) FROM aerolith.jobs WHERE kind LIKE '%BACKUP'", "2");
    await_http(port, "/metrics", "\naerolith_last_backup_age_seconds ");
}

void http_tells_the_truth(Cluster& cluster) {
    const int port = free_port();
    const std::vector<std::string> options{"--http-port", std::to_string(port)};
    cluster.signal(1, SIGTERM);
    cluster.start(1, options);
    await_http(port, "/ready", "200 ready");
    await_http(port, "/metrics", "\naerolith_voters_reached 3\n");
    Client client(cluster.conninfo(1));
    client.expect_error("SELECT 1 / 0", "22012");
    const std::string metrics = http_get(port, "/metrics");
    expect_part(metrics, "# TYPE aerolith_errors_total counter\naerolith_errors_total 1\n");
    expect_part(metrics, "\naerolith_statement_duration_seconds_count 1\n");
    expect_part(metrics, "\naerolith_peer_connected{node=\"2\"} 1\n");
    client.ask(
        "CREATE ROLE watcher LOGIN PASSWORD 'sees all' IN ROLE pg_monitor; "
        "CREATE ROLE plain LOGIN PASSWORD 'x'; CREATE ROLE no_login PASSWORD 'x' IN ROLE "
        "pg_monitor; "
        "CREATE ROLE expired LOGIN PASSWORD 'x' VALID UNTIL '2020-01-01' IN ROLE pg_monitor");
    expect_part(http_get(port, "/metrics/tenants"), "401 ");
    for (const char* login :
         {"watcher:x", "plain:x", "no_login:x", "expired:x", "postgres:", "nobody:x"})
        expect_part(http_get(port, "/metrics/tenants", login), "401 ");
    expect_part(http_get(port, "/metrics/tenants", kWatcher), "200 ");
    expect_part(http_get(port, "/"), "200 <!doctype html>");
    expect_part(http_get(port, "/none"), "404 ");
    expect_part(http_get(port, "/", kWatcher, "Host: example.org"), "403 ");

    backups_stay_visible(cluster, port);

    client.ask("SELECT pg_create_logical_replication_slot('hidden_name', 'pgoutput')");
    await_http(port, "/metrics", "\naerolith_slot_invalidated 0\n");

    client.ask("ALTER NODE 1 DRAIN");
    await_http(port, "/ready", "503 node 1 is being drained");
    client.ask("ALTER NODE 1 RESUME");
    await_http(port, "/ready", "200 ready");
    cluster.signal(2, SIGKILL);
    cluster.signal(3, SIGKILL);
    await_http(port, "/ready", "503 this node has no known leader");
    cluster.signal(1, SIGKILL);
    cluster.start(1, {"--http-port", std::to_string(port), "--no-console"});
    await_http(port, "/health", "200 alive");
    expect_part(http_get(port, "/", kWatcher), "404 ");
    expect_part(http_get(port, "/ready"), "503 the database system is starting up");
}

}  // namespace

void monitoring(const std::string& binary, const std::string&) {
    Cluster cluster(binary, 3, {kStableLeader, "-c", "autovacuum_naptime=1"});
    counts_add_up(cluster);
    prepared_counts_follow_the_outcome(cluster);
    planning_memory_is_counted(cluster);
    statistics_keep_themselves(cluster);
    waits_are_seen(cluster);
    jobs_have_totals(cluster);
    http_tells_the_truth(cluster);
}

}  // namespace aerolith::testing

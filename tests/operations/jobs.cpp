// Jobs are held at a known place, and there paused, cancelled or killed.
#include <signal.h>

#include <filesystem>

#include "harness/failpoint.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

namespace fs = std::filesystem;

constexpr const char* kIndex = "CREATE INDEX CONCURRENTLY t_gated ON t (gated(id, n))";
constexpr const char* kAlter = "ALTER TABLE t ALTER n TYPE text USING gated(id, n) || tail()";
constexpr const char* kIsValid =
    "SELECT indisvalid FROM pg_index WHERE indexrelid = 't_gated'::regclass";
constexpr const char* kHasCopy = "SELECT relrewrite <> 0 FROM pg_class WHERE relname = 't'";

/// Whoever evaluates gated() counts his visit of the first row, and waits at a later one while the gate is shut.
class Gate {
  public:
    explicit Gate(const std::string& conninfo) : client_(conninfo) {
        client_.ask(R"(
            DROP TABLE IF EXISTS t; DROP SEQUENCE IF EXISTS visits; CREATE SEQUENCE visits;
            CREATE TABLE t (id int PRIMARY KEY, n int, u int UNIQUE);
            INSERT INTO t SELECT g, g, g FROM generate_series(1, 9000) g;
            CREATE OR REPLACE FUNCTION pass(id int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
                IF id = 1 THEN PERFORM nextval('public.visits'); END IF;
                IF id = 7000 THEN PERFORM pg_advisory_xact_lock_shared(1); END IF;
            END $$;
            CREATE OR REPLACE FUNCTION gated(id int, n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                PERFORM public.pass(id); RETURN n;
            END $$;
            CREATE OR REPLACE FUNCTION tail() RETURNS text STABLE LANGUAGE sql
                AS $$ SELECT current_setting('my.tail') $$)");
    }
    void shut() { client_.ask("SELECT pg_advisory_lock(1)"); }
    void open() { client_.ask("SELECT pg_advisory_unlock(1)"); }

    /// The number of the statement's job, which waits at the gate.
    std::string hold(Client& worker, const std::string& sql) {
        shut();
        worker.ask("SET aerolith.min_online_alter_size = 0; SET my.tail = '!'");
        worker.connection().send(sql);
        client_.await_rows(
            "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted", "1");
        return client_.ask(
            "SELECT job FROM aerolith.jobs WHERE target LIKE 't%' AND state = 'running'");
    }

  private:
    Client client_;
};

std::string state_of(const std::string& job) {
    return "SELECT state || coalesce(': ' || error, '') FROM aerolith.jobs WHERE job = " + job;
}

void expect_told(Client& worker, const std::string& text) {
    const std::optional<Answer> answer = worker.connection().receive();
    expect_part(answer ? answer->summary() : "no answer", text);
}

void change_rows(Client& client) {
    client.ask(
        "UPDATE t SET n = -n WHERE id IN (5, 8500); DELETE FROM t WHERE id IN (6, 8501);"
        "INSERT INTO t VALUES (0, 0, 6), (9001, 9001, 8501)");
}

void expect_index(Client& client, const std::string& visits) {
    client.expect_rows(kIsValid, "t");
    client.expect_rows("SELECT last_value FROM visits", visits);
    client.ask("SET enable_seqscan = off");
    client.expect_rows("SELECT count(*), sum(n) FROM t WHERE gated(id, n) > -10000",
                       "9000|40487984");
}

void expect_altered(Client& client) {
    client.expect_rows(
        "SELECT count(*), sum(rtrim(n, '!')::int), count(*) FILTER (WHERE n LIKE '%!') FROM t",
        "9000|40487984|9000");
    client.expect_rows("SELECT id FROM t WHERE u IN (6, 8501) ORDER BY id", "0 9001");
    client.expect_rows("SELECT last_value FROM visits", "1");
    client.expect_rows(kHasCopy, "f");
}

void pause_and_resume(const std::string& conninfo, const std::string& sql) {
    Gate gate(conninfo);
    Client client(conninfo), worker(conninfo);
    const bool reindexes = sql.starts_with("REINDEX");
    if (reindexes) client.ask(kIndex);
    const std::string job = gate.hold(worker, sql);
    client.ask("PAUSE JOB " + job);
    expect_told(worker, "57014 job " + job + " was paused");
    client.expect_rows(state_of(job), "paused");
    gate.open();
    change_rows(client);
    client.ask("VACUUM t");
    client.ask("RESUME JOB " + job);
    client.await_rows(state_of(job), "done");
    if (sql == kAlter)
        expect_altered(client);
    else
        expect_index(client, reindexes ? "2" : "1");
    client.expect_rows("SELECT count(*) FROM pg_class WHERE relname LIKE '%ccnew%'", "0");
    client.expect_error("PAUSE JOB " + job, "55000");
}

void cancel_and_fail(const std::string& conninfo) {
    Gate gate(conninfo);
    Client client(conninfo), worker(conninfo);
    for (const bool is_paused : {false, true}) {
        const std::string job = gate.hold(worker, kAlter);
        client.expect_rows(kHasCopy, "t");
        client.ask((is_paused ? "PAUSE JOB " : "CANCEL JOB ") + job);
        expect_told(worker, is_paused ? "was paused" : "was cancelled");
        if (is_paused) client.ask("CANCEL JOB " + job);
        client.await_rows(state_of(job), "cancelled: job " + job + " was cancelled");
        client.expect_rows(kHasCopy, "f");
        gate.open();
    }
    std::string job = gate.hold(worker, kAlter);
    client.ask("CREATE ROLE stranger; SET ROLE stranger");
    client.expect_error("PAUSE JOB " + job, "42501");
    client.ask("RESET ROLE; PAUSE JOB " + job);
    expect_told(worker, "was paused");
    gate.open();
    client.ask("ALTER TABLE t ADD more int; RESUME JOB " + job);
    client.await_rows(state_of(job), "failed: table \"t\" was altered while its rows were being copied");
    client.expect_rows(kHasCopy, "f");
    job = gate.hold(worker, "CREATE INDEX t_gated ON t (gated(id, n))");
    client.expect_error("PAUSE JOB " + job, "42809");
    client.ask("CANCEL JOB " + job);
    expect_told(worker, "57014");
    gate.open();
}

void restart_alone(Server& server, const std::string& sql, bool kills) {
    Gate gate(server.conninfo());
    Client worker(server.conninfo()), before(server.conninfo());
    const std::string job = gate.hold(worker, sql);
    change_rows(before);
    // A sequence skips values after a crash.
    before.ask("SELECT setval('visits', 1)");
    server.restart(kills);
    Client client(server.conninfo());
    client.await_rows(state_of(job), "done");
    if (sql == kAlter)
        expect_altered(client);
    else
        expect_index(client, "1");
}

void restart_inverted(Server& server) {
    Gate gate(server.conninfo());
    Client worker(server.conninfo()), before(server.conninfo());
    worker.ask(
        "ALTER TABLE t ADD filler text; SET maintenance_work_mem = '1MB';"
        "UPDATE t SET filler = (SELECT string_agg(md5(id || '.' || g), '') FROM generate_series(1, "
        "16) g)");
    worker.ask("VACUUM t");
    const std::string job = gate.hold(
        worker, "CREATE INDEX CONCURRENTLY t_gated ON t USING gin ((ARRAY[gated(id, n), -1]))");
    change_rows(before);
    before.ask("SELECT setval('visits', 1)");
    server.restart(true);
    Client client(server.conninfo());
    client.await_rows(state_of(job), "done");
    client.expect_rows("SELECT last_value FROM visits", "1");
    const std::string search = "SELECT count(*), sum(n) FROM t WHERE ARRAY[gated(id, n), -1] && ";
    client.ask("SET enable_seqscan = off");
    expect_part(client.ask("EXPLAIN " + search + "'{-1}'"), "t_gated");
    client.expect_rows(search + "'{-1}'", "9000|40487984");
    client.expect_rows(search + "'{5, 6, 8500, 8501}'", "0|NULL");
    client.expect_rows(search + "'{-5, -8500, 0, 9001}'", "4|496");
}

void lose_node(const std::string& binary) {
    Cluster cluster(binary, 3);
    const int leader = cluster.await_leader(1), lost = leader % 3 + 1, other = lost % 3 + 1;
    Gate gate(cluster.conninfo(other));
    Client worker(cluster.conninfo(lost)), client(cluster.conninfo(other));
    const std::string job = gate.hold(worker, kAlter);
    change_rows(client);
    cluster.signal(lost, SIGKILL);
    gate.open();
    client.await_rows(state_of(job), "done");
    expect_altered(client);
    pause_and_resume(cluster.conninfo(other), kIndex);
}

Failpoint arm(Client& client, const std::string& name) {
    return Failpoint(client.ask("SHOW data_directory"), name);
}

std::string running_job(Client& client, const std::string& kind) {
    return client.ask(
        fmt::format("SELECT job FROM aerolith.jobs WHERE kind = '{}' AND state = 'running'", kind));
}

/// The statistics include rows that only the sample in the checkpoint still has.
void restart_analysis(const std::string& binary) {
    const auto server =
        start_server({.binary = binary, .options = {"--failpoints", "-c", "autovacuum=on"}});
    Client before(server->conninfo());
    Failpoint pause = arm(before, "job.checkpoint_saved");
    const auto set = [&](const std::string& setting) {
        before.ask("ALTER SYSTEM SET " + setting);
        before.ask("SELECT pg_reload_conf()");
    };
    set("default_statistics_target = 1");
    set("autovacuum_vacuum_cost_delay = 0");
    before.ask(
        "CREATE TABLE t (id int PRIMARY KEY, early text, late int);"
        "INSERT INTO t SELECT g, CASE WHEN g <= 70000 THEN 'early' END, g / 70000 FROM "
        "generate_series(1, 1200000) g");
    set("autovacuum_naptime = 1");
    pause.wait_until_reached();
    const std::string job = running_job(before, "AUTO ANALYZE");
    before.ask("PAUSE JOB " + job);
    set("autovacuum_naptime = 3600");
    before.ask("DELETE FROM t WHERE id <= 70000 OR id > 1199000");
    server->restart(true);
    pause.release();
    Client client(server->conninfo());
    client.ask("RESUME JOB " + job);
    client.await_rows(state_of(job), "done");
    client.expect_rows("SELECT reltuples::int FROM pg_class WHERE relname = 't'", "1199000");
    client.expect_rows("SELECT most_common_vals FROM pg_stats WHERE attname = 'early'", "{early}");
}

/// Nothing holds a build: one that ends before it is paused is begun anew.
std::string pause_segment_build(Client& client) {
    const std::string last =
        "SELECT coalesce(max(job), 0) FROM aerolith.jobs WHERE kind = 'segment build' AND done > "
        "65536";
    for (;;) {
        client.ask(
            "DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT g, g || 'a' AS a, g || 'b' AS b FROM "
            "generate_series(1, 1500000) g");
        const std::string before = client.ask(last);
        client.ask("SELECT sum(g) FROM t");
        client.await_rows(fmt::format("SELECT ({}) > {}", last, before), "t");
        const std::string job = client.ask(last);
        client.connection().execute("PAUSE JOB " + job);
        // Not with its last segment under way.
        if (client.ask("SELECT state = 'paused' AND (SELECT sum(rows) FROM aerolith.segments) < "
                       "1400000 FROM aerolith.jobs WHERE job = " +
                       job) == "t")
            return job;
    }
}

void restart_segment_build(const std::string& binary) {
    const auto server = start_server({.binary = binary});
    Client before(server->conninfo());
    std::string job = pause_segment_build(before);
    before.ask("UPDATE t SET g = 0 WHERE g = 100000");
    server->restart(true);
    Client client(server->conninfo());
    client.expect_rows(state_of(job), "paused");
    client.ask("RESUME JOB " + job);
    client.await_rows(state_of(job), "done");
    client.expect_rows("SELECT sum(rows) > 65536 FROM aerolith.segments", "t");
    client.expect_rows("SELECT sum(g), max(a) FROM t", "1125000650000|9a");
    job = pause_segment_build(client);
    client.ask("CANCEL JOB " + job);
    client.await_rows(state_of(job), "cancelled: job " + job + " was cancelled");
}

void back_up_and_restore(const std::string& binary) {
    const TemporaryDirectory scratch;
    const std::string place = fmt::format("'file://{}'", scratch.path());
    const std::string in_order = "SET max_parallel_maintenance_workers = 0";
    const auto source = start_server({.binary = binary, .options = {"--failpoints"}});
    Client worker(source->conninfo()), before(source->conninfo());
    worker.ask(
        "CREATE TABLE big (id int PRIMARY KEY, filler text);"
        "INSERT INTO big SELECT g, repeat(md5(g::text), 30) FROM generate_series(1, 50000) g;" +
        in_order);
    const std::string first =
        worker.connection().execute("BACKUP CLUSTER TO " + place).rows.at(0).at(0).value();

    Failpoint backup_pause = arm(before, "backup.data_written");
    worker.ask("DELETE FROM big WHERE id > 49990");
    worker.connection().send("BACKUP CLUSTER TO " + place + " WITH (compare)");
    backup_pause.wait_until_reached(worker.connection());
    std::string job = running_job(before, "BACKUP");
    before.ask("DELETE FROM big WHERE id IN (1, 49990)");
    source->restart(true);
    backup_pause.release();
    Client(source->conninfo()).await_rows(state_of(job), "done");

    const auto target = start_server({.binary = binary, .options = {"--failpoints"}});
    Client restorer(target->conninfo()), watcher(target->conninfo());
    Failpoint restore_pause = arm(watcher, "restore.data_written");
    restorer.ask(in_order);
    restorer.connection().send("RESTORE CLUSTER FROM " + place);
    restore_pause.wait_until_reached(restorer.connection());
    job = running_job(watcher, "RESTORE");
    // Without this file, only a restore that resumes from its checkpoint succeeds.
    constexpr int kFirstDataFile = 3;  // after the files of the catalog
    expect(fs::remove(fmt::format("{}/layers/{}-{}", scratch.path(), first, kFirstDataFile)),
           "no such layer");
    target->restart(true);
    restore_pause.release();
    Client client(target->conninfo());
    client.await_rows(state_of(job), "done");
    client.expect_rows("SELECT count(*), min(id), max(id) FROM big", "49990|1|49990");
}

}  // namespace

void jobs(const std::string& binary, const std::string&) {
    const auto server = start_server({.binary = binary});
    for (const char* sql : {kIndex, kAlter, "REINDEX INDEX CONCURRENTLY t_gated"})
        pause_and_resume(server->conninfo(), sql);
    cancel_and_fail(server->conninfo());
    restart_alone(*server, kIndex, true);
    restart_alone(*server, kAlter, true);
    restart_alone(*server, kAlter, false);
    restart_inverted(*server);
    back_up_and_restore(binary);
    restart_analysis(binary);
    restart_segment_build(binary);
    lose_node(binary);
}

}  // namespace aerolith::testing

"""Tests admission, the CPU and I/O limits, the weights and write throttling. bench/tenants.sh measures rates."""

import functools
import os
import select
import sys
from pathlib import Path

import psycopg2
import psycopg2.extensions

sys.path += [str(Path(__file__).parents[1] / "replication")]
from servers import HANG_TIMEOUT, WORK, TrustingCluster, TrustingNode, equal, run_tests, wait_until

ENDLESS = "SELECT count(*) FROM (SELECT generate_series(1, 100000000000)) x"
LOOP = "DO $$BEGIN LOOP END LOOP; END$$"
ONE_CALL = "SELECT repeat('a', 3000000) LIKE '%' || repeat('a_', 500000) || 'b%'"
SLEEP = "SELECT pg_sleep(10000)"
PARALLEL = "SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; "
SLOW_SCAN = "SELECT max(md5(repeat(id::text, 20000))) FROM numbers"
NUMBERS = "CREATE TABLE numbers (id int PRIMARY KEY) {}; INSERT INTO numbers SELECT generate_series(1, 20000); " \
          "ANALYZE numbers; GRANT SELECT ON numbers TO PUBLIC"


class Session:
    """A connection whose statements run in the background."""

    def __init__(self, server, role, statement=None):
        self.server = server
        self.connection = psycopg2.connect(server.database("postgres", role).conninfo, async_=True)
        self.finish()
        self.cursor = self.connection.cursor()
        self.pid = self.connection.get_backend_pid()
        if statement:
            self.start(statement)

    def start(self, statement):
        self.cursor.execute(statement)
        return self

    def finish(self):
        while (state := self.connection.poll()) != psycopg2.extensions.POLL_OK:
            sockets = ([self.connection], []) if state == psycopg2.extensions.POLL_READ else ([], [self.connection])
            assert any(select.select(*sockets, [], HANG_TIMEOUT)), "the statement hangs"

    def run(self, statement):
        self.start(statement).finish()
        return self

    def fails(self, sqlstate):
        try:
            self.finish()
        except psycopg2.Error as error:
            return equal(error.pgcode, sqlstate)
        raise AssertionError(f"expected {sqlstate}")

    def waits_for(self, event):
        self.server.wait_for(f"SELECT wait_event FROM pg_stat_activity WHERE pid = {self.pid}", event)
        return self

    def cancel(self):
        self.server.wait_for(f"SELECT state FROM pg_stat_activity WHERE pid = {self.pid}", "active")
        self.connection.cancel()
        self.fails("57014")


def member(server, name, options):
    server.sql(f"CREATE RESOURCE GROUP {name} WITH ({options})", f"CREATE ROLE {name} LOGIN RESOURCE GROUP {name}",
               f"CREATE SCHEMA AUTHORIZATION {name}")
    return server.database("postgres", name)


def usage(role, column):
    return f"SELECT coalesce(sum({column}), 0) FROM aerolith.tenant_usage WHERE usename = '{role}'"


def metric(name):
    return f"SELECT sum(value) FROM aerolith.node_metrics WHERE name = '{name}'"


def test_concurrency_queue():
    one = member(node, "one", "concurrency = 1, queue_length = 2")
    committer = Session(node, "one", "BEGIN; CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)")
    committer.finish()
    timed = Session(node, "one").run("SET statement_timeout = '500ms'")
    running = Session(node, "one", SLEEP).waits_for("PgSleep")
    timed.start("INSERT INTO t VALUES (2, 0)").fails("57014")
    first, second = (Session(node, "one", SLEEP).waits_for("ConcurrencyQueue") for _ in range(2))
    equal(node.value(metric("admission_waiting")), 2)
    assert "queue_length" in one.fails("53000", "SELECT 1")
    equal(node.value(metric("admission_rejected")), 1)
    committer.run("COMMIT")
    equal(node.value("SELECT count(*) FROM one.t"), 1)
    running.cancel()
    first.waits_for("PgSleep")
    second.waits_for("ConcurrencyQueue").cancel()
    second.start("SELECT 1").waits_for("ConcurrencyQueue")
    node.sql("ALTER RESOURCE GROUP one SET (concurrency = 2)")
    second.finish()
    node.sql("ALTER RESOURCE GROUP one SET (concurrency = 1)")
    first.cancel()
    assert node.value(usage("one", "wait_time")) > 0


def test_a_commit_with_work_queues():
    node.database("postgres", "one").sql(
        "CREATE FUNCTION nap() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(NEW.n); RETURN NULL; END'",
        "CREATE TABLE late (n int)",
        "CREATE CONSTRAINT TRIGGER nap AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION nap()")
    cursor = Session(node, "one").run("BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT 1")
    trigger, rejected = (Session(node, "one").run("BEGIN; INSERT INTO late VALUES (0)") for _ in range(2))
    implicit = Session(node, "one", "INSERT INTO late VALUES (10000)").waits_for("PgSleep")
    for session in cursor, trigger:
        session.start("COMMIT").waits_for("ConcurrencyQueue")
    rejected.start("COMMIT").fails("53000")
    equal(rejected.connection.get_transaction_status(), psycopg2.extensions.TRANSACTION_STATUS_IDLE)
    implicit.cancel()
    cursor.finish()
    trigger.finish()
    equal(node.value("SELECT count(*) FROM one.late"), 1)


def test_a_lock_holder_passes_the_statement_that_waits_for_it():
    for take, wait, event, release in (
            ("BEGIN; UPDATE t SET n = 1", "UPDATE t SET n = 2", "transactionid", "SELECT 1; COMMIT"),
            ("BEGIN; UPDATE t SET n = 1; INSERT INTO late VALUES (0)", "UPDATE t SET n = 2", "transactionid", "COMMIT"),
            ("SELECT pg_advisory_lock(1)", "SELECT pg_advisory_xact_lock(1)", "advisory", "SELECT pg_advisory_unlock(1)")):
        holder = Session(node, "one").run(take)
        waiter = Session(node, "one", wait).waits_for(event)
        later = Session(node, "one", "SELECT 1").waits_for("ConcurrencyQueue")
        holder.run(release)
        waiter.finish()
        later.finish()


def test_waits_for_clients_and_servers_hold_no_place():
    one = node.database("postgres", "one")
    node.sql("CREATE EXTENSION dblink", "GRANT EXECUTE ON FUNCTION dblink_connect_u(text) TO one")
    equal(one.value(f"SELECT dblink_connect_u('host={WORK} port={node.port} user=one dbname=postgres')",
                    "SELECT * FROM dblink('SELECT 7') AS t (n int)"), 7)
    cursor = Session(node, "one").run("BEGIN; DECLARE c CURSOR FOR SELECT generate_series(1, 100000); FETCH c")
    unread = Session(node, "one", "SELECT repeat('x', 1000) FROM generate_series(1, 1000000)").waits_for("ClientWrite")
    equal(one.value("SELECT 1"), 1)
    cursor.run("FETCH c; COMMIT")
    unread.connection.close()


def test_long_statements_queue_and_others_pass():
    slow = member(node, "slow", "cpu_cap = 10")  # The cap only saves CPU time.
    node.sql("ALTER SYSTEM SET aerolith.max_long_statements = 1", "SELECT pg_reload_conf()")
    node.wait_for("SHOW aerolith.max_long_statements", "1")
    sessions = [Session(node, "slow", statement) for statement in (ENDLESS, LOOP, ENDLESS)]
    node.wait_for("SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'AdmissionQueue'")
    equal(slow.value("SELECT 1"), 1)
    equal(node.value("SELECT count(*) FROM generate_series(1, 100000) i WHERE md5(i::text) = ''"), 0)
    for session in reversed(sessions):
        session.cancel()
    node.sql("ALTER SYSTEM RESET aerolith.max_long_statements", "SELECT pg_reload_conf()")


def test_cpu_cap():
    member(node, "capped", "cpu_cap = 1")
    node.sql(NUMBERS.format(""))
    for statement in (ENDLESS, LOOP, ONE_CALL, PARALLEL + SLOW_SCAN):
        before = node.value(usage("capped", "cpu_time"))
        session = Session(node, "capped", statement).waits_for("CpuCap")
        node.wait_for(f"SELECT ({usage('capped', 'cpu_time')}) > {before} + 5")
        session.waits_for("CpuCap").cancel()
        node.sql("ALTER RESOURCE GROUP capped SET (cpu_cap = 0)")
        session.run("SELECT 1")
        node.sql("ALTER RESOURCE GROUP capped SET (cpu_cap = 1)")


def test_io_limit():
    trickle = member(node, "trickle", "io_rate = '64kB'")
    trickle.sql("CREATE TABLE t (v text)")
    insert = "INSERT INTO t SELECT repeat(md5(i::text), 20) FROM generate_series(1, 40000) i"
    Session(node, "trickle", insert).waits_for("IoLimit").cancel()
    equal(node.value("SELECT count(*) FROM trickle.t"), 0)
    member(node, "spiller", "io_rate = '64kB'")
    sort = Session(node, "spiller", "SET work_mem = '64kB'; SELECT count(*) FROM (SELECT repeat(md5(i::text), 20) "
                                    "FROM generate_series(1, 40000) i ORDER BY 1 OFFSET 0) x").waits_for("IoLimit")
    node.sql("ALTER RESOURCE GROUP spiller RESET (io_rate)")
    sort.finish()
    equal(sort.cursor.fetchall(), [(40000,)])


def test_weights_count_and_sessions_do_not():
    cores = len(os.sched_getaffinity(0))
    member(node, "heavy", "cpu_weight = 400")
    member(node, "light", "cpu_weight = 100")
    sessions = [Session(node, role, ENDLESS) for role in ["heavy"] * 2 * cores + ["light"] * 4 * cores]

    def used():
        return [node.value(usage(role, "cpu_time")) for role in ("heavy", "light")]

    wait_until(lambda: min(used()) > 20 * cores)
    before = used()
    wait_until(lambda: sum(used()) > sum(before) + 300 * cores)
    heavy, light = (after - earlier for after, earlier in zip(used(), before))
    assert heavy > 2 * light > 0, (heavy, light)
    for session in sessions:
        session.connection.cancel()
    for session in sessions:
        session.fails("57014")


@functools.cache
def shared_cluster():
    node.kill()
    return TrustingCluster(3, "--failpoints")


def test_cluster():
    cluster = shared_cluster()
    first = cluster.nodes[0]
    member(first, "capped", "cpu_cap = 1")
    first.sql(NUMBERS.format("WITH (sharding = hash, shards = 6)"))
    scan = Session(first, "capped", PARALLEL + "SET aerolith.min_distributed_scan_size = 0; "
                   "SET aerolith.distributed_setup_cost = 0; " + SLOW_SCAN)
    first.wait_for("SELECT count(*) > 0 FROM aerolith.tenant_usage WHERE usename = 'capped' AND node <> 1 "
                   "AND wait_time > 5 * cpu_time AND cpu_time > 5")
    scan.cancel()

    # Each of two transactions queues behind the statement that waits for its lock, on different nodes.
    member(first, "one", "concurrency = 1").sql("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 0), (2, 0)")
    a, b = cluster.nodes[1:]
    holders = [Session(at, "one").run(f"BEGIN; UPDATE t SET n = 1 WHERE id = {key}") for at, key in ((a, 1), (b, 2))]
    waiters = [Session(at, "one", f"UPDATE t SET n = n + 1 WHERE id = {key}").waits_for("transactionid")
               for at, key in ((a, 2), (b, 1))]
    for holder in holders:
        holder.start("SELECT 1; COMMIT")
    for session in holders + waiters:
        session.finish()
    equal(first.value("SELECT sum(n) FROM one.t"), 4)


def test_write_pressure_on_one_node_throttles_commits_on_another():
    behind, other = shared_cluster().nodes[:2]
    member(other, "writer", "cpu_weight = 100").sql("CREATE TABLE t (v text STORAGE plain)")
    behind.sql("CREATE TABLE filler (n int)")
    insert = "INSERT INTO t SELECT repeat('x', 100000) FROM generate_series(1, 200)"
    pressure = "SELECT value FROM aerolith.node_metrics WHERE name = 'write_pressure' AND node = 2"
    stalls = metric("store_write_stalls") + " AND node = 1"
    throttled = metric("commits_throttled") + " AND node = 2"
    stalls_before, throttled_before = behind.value(stalls), other.value(throttled)

    failpoint = behind.data / "failpoints" / "store.compaction_started"
    failpoint.parent.mkdir(exist_ok=True)
    failpoint.touch()
    # Each round adds a file to level 0, and RocksDB stalls at 120.
    behind.sql(*["INSERT INTO filler VALUES (1)", "CHECKPOINT"] * 106)
    other.wait_for(f"SELECT ({pressure}) >= 80")
    session = Session(other, "writer", insert).waits_for("WriteThrottle")
    session.cancel()
    equal(other.value("SELECT count(*) FROM writer.t"), 0)
    session.start(insert).waits_for("WriteThrottle")
    equal(behind.value(stalls), stalls_before)

    failpoint.unlink()
    session.finish()
    assert other.value(throttled) > throttled_before
    other.wait_for(pressure, 0)
    equal(other.value("SELECT count(*) FROM writer.t"), 200)


node = TrustingNode()
run_tests()

"""Tests that a node stays within its memory limit whatever one role does, and that other roles get no error.

AEROLITH_MEMORY_ROUNDS=n runs every attack, and then n random mixes of them, on AEROLITH_MEMORY_NODES nodes with 512 MB.
AEROLITH_MEMORY_ATTACKS selects attacks by name, and AEROLITH_SEED the mixes.
"""

import contextlib
import os
import random
import re
import resource
import struct
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg2

sys.path += [str(Path(__file__).parents[1] / folder) for folder in ("replication", "api")]
from api import PASSWORD, GrpcNode, basic
from memory_attacks import ATTACKS, MB, Attacker, message, read_until_ready
from servers import Cluster, equal, run_tests

ROUNDS = os.environ.get("AEROLITH_MEMORY_ROUNDS")
NODES = int(os.environ.get("AEROLITH_MEMORY_NODES", 1))
LIMIT = (512 if ROUNDS else 384) * MB
QUICK_ATTACKS = ["settings", "unfinished_messages", "notifications", "unread_results", "grpc_streams"]
CHOSEN = os.environ.get("AEROLITH_MEMORY_ATTACKS", "").split() or (list(ATTACKS) if ROUNDS else QUICK_ATTACKS)
# The result has 48 MB with a limit of 512 MB.
LARGE_QUERY = ("SELECT length(string_agg(repeat(md5(i::text), 1000), '')) "
               f"FROM generate_series(1, {1500 if ROUNDS else 800}) i")
SCHEMA = """
    CREATE TABLE wide (id int PRIMARY KEY, other int, filler text);
    CREATE TABLE junk (v text);
    CREATE TABLE keyed (id int8 PRIMARY KEY);
    CREATE TABLE deferred (id int REFERENCES wide DEFERRABLE INITIALLY DEFERRED, v text);
    CREATE FUNCTION descend(n int) RETURNS int LANGUAGE plpgsql AS $$BEGIN
        IF n > 0 THEN RETURN descend(n - 1) + 1; END IF;
        RAISE NOTICE 'deep'; PERFORM pg_sleep(3600); RETURN 0; END$$"""
FILL = "SELECT length(set_config('my.a{}', repeat('x', {}), false))"


class TrustingNode(GrpcNode):
    def start(self, wait=True):
        self.data.mkdir(exist_ok=True)
        (self.data / "pg_hba.conf").write_text("local all all trust\nhost all app all trust\nhost all all all scram-sha-256\n")
        super().start(wait)


class MemoryCluster(Cluster):
    node_class = TrustingNode


def peak_of(server):
    """Returns the server's peak resident size since the last call."""
    process = Path(f"/proc/{server.process.pid}")
    peak = int(re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())[1]) * 1024
    (process / "clear_refs").write_text("5")
    return peak


def session(role):
    return contextlib.closing(node.database("postgres", role).connect())


def value(connection, query):
    cursor = connection.cursor()
    cursor.execute(query)
    return cursor.fetchone()[0] if cursor.description else None


def fill(connection, size):
    """Adds settings until the session is refused, and returns their number."""
    for count in range(2 * LIMIT // size):
        try:
            value(connection, FILL.format(count, size))
        except psycopg2.Error as error:
            assert error.pgcode == "53200" and error.diag.message_hint and not connection.closed, error
            return count
    raise AssertionError("the session was never refused")


def held_by(role):
    return f"(SELECT coalesce(sum(bytes), 0) FROM aerolith.role_memory WHERE role = '{role}'::regrole)"


def await_end(role):
    for each in nodes:
        each.wait_for(f"SELECT count(*) FROM aerolith.session_memory WHERE role = '{role}'::regrole", 0)


def withstand(plans):
    """Runs attacks at once, each given by its node, name and size, beside another role on every node."""
    with contextlib.ExitStack() as stack:
        others = [stack.enter_context(contextlib.closing(each.database("postgres", "other").connect())) for each in nodes]
        pool = stack.enter_context(ThreadPoolExecutor(len(plans)))
        attackers = [Attacker(target, LIMIT * 5 // 4, size) for target, _, size in plans]
        for attacker in attackers:
            stack.push(attacker.open)
        running = [pool.submit(attacker.run, name) for attacker, (_, name, _) in zip(attackers, plans)]
        while not all(each.done() for each in running):
            for other in others:
                equal(value(other, "SELECT other FROM app.wide, pg_sleep(0.02) WHERE id = 1"), 1)
            if len(plans) > 1:
                value(random.choice(others), LARGE_QUERY)
        outcomes = [each.result() for each in running]
        held = max(each.value("SELECT " + held_by("app")) for each in nodes)
        for other in others:
            value(other, LARGE_QUERY)
    await_end("app")
    for (name,) in node.sql("SELECT gid FROM pg_prepared_xacts"):
        node.sql(f"ROLLBACK PREPARED '{name}'")
    peaks = [peak_of(each) for each in nodes]
    print(f"  {[plan[1:] for plan in plans]}: {outcomes}, held {held // MB} MB, peak", *(peak // MB for peak in peaks),
          flush=True)
    assert max(peaks) <= LIMIT


def test_retained_memory_is_shown_refused_and_released():
    with session("app") as greedy, session("app") as modest:
        kept = fill(greedy, MB) * MB
        shown = node.value(f"SELECT retained_bytes FROM aerolith.session_memory WHERE pid = {greedy.info.backend_pid}")
        assert LIMIT // 5 < kept <= shown < LIMIT // 2, (kept, shown)
        equal(value(modest, "SELECT retained_bytes > retained_budget FROM aerolith.role_memory"), True)
        equal(node.database("postgres", "other").sql("SELECT role::text FROM aerolith.session_memory UNION "
                                                     "SELECT role::text FROM aerolith.role_memory"), [("other",)])
        value(greedy, "DISCARD ALL")
        equal(value(greedy, f"SELECT {held_by('app')} < {4 * MB}"), True)


def test_a_refused_message_is_skipped():
    attacker = Attacker(node, 0, 0)
    with attacker.open:
        peer = attacker.raw_session()
        peer.sendall(b"Q" + struct.pack("!i", LIMIT // 2 + 4))
        assert b"C53200" in read_until_ready(peer)
        for _ in range(LIMIT // 2 // MB):
            peer.sendall(bytes(MB))
        peer.sendall(message(b"Q", b"SELECT 'still here'\0"))
        assert b"still here" in read_until_ready(peer)


def test_listeners_share_notifications():
    with contextlib.ExitStack() as stack:
        listeners = [stack.enter_context(session("app")) for _ in range(20)]
        for listener in listeners:
            value(listener, "LISTEN c")
            value(listener, "BEGIN")
        node.sql("SELECT count(pg_notify('c', i || repeat('x', 7000))) FROM generate_series(1, 1000) i")
        assert 7_000_000 < node.value("SELECT pg_notification_queue_usage()") * LIMIT / 16 < 8_000_000
        value(listeners[0], "COMMIT")
        equal([each.payload.rstrip("x") for each in listeners[0].notifies], [str(i + 1) for i in range(1000)])


def test_the_sender_finds_the_queue_full():
    node.sql("CREATE RESOURCE GROUP tiny WITH (memory = '8MB')", "CREATE ROLE slow LOGIN RESOURCE GROUP tiny")
    send = "SELECT count(pg_notify('{}', i || repeat('x', 7000))) FROM generate_series(1, {}) i".format
    node.wait_for("SELECT pg_notification_queue_usage()", 0)
    with (session("slow") as stalled, session("slow") as sibling, session("other") as other,
          contextlib.closing(nodes[-1].database("postgres", "app").connect()) as sender):
        for listener, channel in (stalled, "flooded"), (sibling, "small"), (other, "large"):
            value(listener, "LISTEN " + channel)
        value(stalled, "BEGIN")
        try:
            for commits in range(LIMIT // 8 // MB):
                value(sender, send("flooded", 150))
            raise AssertionError("the sender was never refused")
        except psycopg2.Error as error:
            equal(error.pgcode, "54000")
        assert 0.6 < node.value("SELECT pg_notification_queue_usage()") < 1
        value(sender, send("small", 1))
        value(sender, send("large", 100))
        value(stalled, "COMMIT")
        while len(stalled.notifies) < commits * 150:
            value(stalled, "SELECT 1")
        value(sender, send("flooded", 150))


def test_a_group_has_a_limit():
    node.sql("CREATE RESOURCE GROUP small WITH (memory = '16MB')", "CREATE ROLE a LOGIN RESOURCE GROUP small",
             "CREATE ROLE b LOGIN RESOURCE GROUP small", "GRANT app TO a")
    with session("a") as first, session("b") as second:
        assert "resource group" in node.database("postgres", "a").fails("53200", "SELECT length(repeat('x', 20000000))")
        # Caches, memtables and commits do not stay charged to the session that has filled them.
        for _ in range(6):
            value(first, "INSERT INTO app.junk SELECT repeat(md5(i::text), 30) FROM generate_series(1, 3000) i")
            value(first, "SELECT count(*) FROM app.junk, (SELECT count(*) FROM pg_proc JOIN pg_type ON false) x")
        equal(value(first, f"SELECT {held_by('a')} < {4 * MB}"), True)
        value(first, "SET work_mem = '1GB'")
        equal(value(first, "SELECT count(*) FROM (SELECT * FROM app.junk ORDER BY 1 OFFSET 0) x"), 18000)
        # Steps below the distance between samples add up too.
        assert 6 * MB < (fill(first, 30_000) + fill(second, 30_000)) * 30_000 < 18 * MB


def test_the_largest_share_makes_room():
    with session("app") as greedy, session("other") as other:
        value(greedy, f"""DO $$BEGIN FOR i IN 1..{LIMIT // 2 // MB} LOOP
            PERFORM set_config('my.a' || i, repeat('x', {MB}), false); END LOOP; END$$""")
        equal(value(other, f"SELECT length(repeat('x', {LIMIT // 5}))"), LIMIT // 5)
        await_end("app")
        assert "holds too much memory" in node.log.read_text()


def test_connections_are_shared():
    server = TrustingNode("--max-connections=20")
    server.sql("CREATE ROLE app LOGIN", "CREATE ROLE other LOGIN")
    with contextlib.closing(server.connect()) as admin, contextlib.ExitStack() as stack:
        while value(admin, "SELECT count(*) FROM aerolith.session_memory") > 1:
            continue
        try:
            for count in range(20):
                stack.callback(server.database("postgres", "app").connect().close)
        except psycopg2.OperationalError as error:
            assert 'too many connections for role "app"' in str(error), error
        equal(count, 15)
        equal(server.database("postgres", "other").value("SELECT 1"), 1)
    server.kill()


def test_silent_http_connections_are_bounded():
    attacker = Attacker(node, 0, 0)
    with attacker.open:
        first, *_ = [attacker.socket(node.api_port) for _ in range(2 * LIMIT // MB)]
        first.settimeout(20)  # below --api-timeout, which would close it too
        equal(first.recv(1), b"")


def test_unfinished_grpc_requests_are_shared():
    import grpc  # Only here, because loading it takes long.

    def connect(method, role):
        channel = stack.enter_context(grpc.insecure_channel(
            f"127.0.0.1:{node.grpc_port}", [("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]))
        call = channel.stream_unary("/aerolith.v1.Collections/" + method)
        return lambda messages: call.future(messages, metadata=[("authorization", basic(role, PASSWORD))])

    def unfinished(message):
        yield message
        released.wait()

    node.sql(f"ALTER ROLE other PASSWORD '{PASSWORD}'")
    released = threading.Event()
    with contextlib.ExitStack() as stack:
        stack.callback(released.set)
        modest, greedy = connect("List", "other")(unfinished(b"")), connect("List", "app")
        greedy(iter([b""])).result()
        calls = [greedy(unfinished(bytes(LIMIT // 24))) for _ in range(3)]
        equal(calls[0].code().name, "UNAVAILABLE")
        released.set()
        modest.result()


def test_cron_workers_are_shared():
    node.sql("CREATE EXTENSION pg_cron", "GRANT USAGE ON SCHEMA cron TO app, other",
             "ALTER SYSTEM SET cron.max_running_jobs = 4", "SELECT pg_reload_conf()")
    sleeping = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND usename = '{}'".format
    schedule = "SELECT cron.schedule('1 second', 'SELECT pg_sleep(3600)') FROM generate_series(1, {})".format
    for role, jobs, running in ("app", 5, 3), ("other", 1, 1):
        node.database("postgres", role).sql(schedule(jobs))
        node.wait_for(sleeping(role), running)
    node.sql("DELETE FROM cron.job")
    for role in "app", "other":
        node.wait_for(sleeping(role), 0)


def test_attacks():
    for name in CHOSEN:
        withstand([(nodes[-1], name, 3 * MB // 2)])
    seed = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
    chance = random.Random(seed)
    for number in range(int(ROUNDS or 0)):
        print(f"  seed {seed}, round {number}", flush=True)
        withstand([(chance.choice(nodes), name, int(2 ** chance.uniform(17, 23))) for name in chance.choices(CHOSEN, k=3)])


resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
option = f"--memory-limit={LIMIT // MB}MB"
nodes = MemoryCluster(NODES, option).nodes if NODES > 1 else [TrustingNode(option)]
node = nodes[0]
node.sql(f"CREATE ROLE app LOGIN PASSWORD '{PASSWORD}'", "CREATE ROLE other LOGIN", "CREATE SCHEMA AUTHORIZATION app")
node.database("postgres", "app").sql(
    SCHEMA, "GRANT USAGE ON SCHEMA app TO other", "GRANT SELECT ON wide TO other",
    f"INSERT INTO wide SELECT i, i, repeat(md5(i::text), 8) FROM generate_series(1, {30000 if ROUNDS else 1}) i", "ANALYZE wide")
run_tests()

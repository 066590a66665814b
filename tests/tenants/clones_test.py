"""Tests copy-on-write clones. AEROLITH_CLONE_ROUNDS sets the length of the random test, AEROLITH_CLONE_NODES the size
of its cluster, and AEROLITH_SEED its choices."""

import contextlib
import os
import random
import sys
import threading
from pathlib import Path

import psycopg2
import psycopg2.errors

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import WORK, Cluster, Node, TrustingNode, equal, is_failover_error, run_tests, wait_until

ROWS = 2000
CONTENT = "SELECT count(*), sum(hashtext(t::text)) FROM t"
BY_INDEX = "SET enable_seqscan = off", "SELECT count(*), sum(hashtext(t::text)) FROM t WHERE n >= 0"


def metric(node, name):
    return node.value(f"SELECT value FROM aerolith.node_metrics WHERE name = '{name}'")


def create_source(server, name, options=""):
    source = server.create_database(name)
    source.sql(f"CREATE TABLE t (id serial PRIMARY KEY, n int, v text) {options}", "CREATE INDEX ON t (n)",
               f"INSERT INTO t (n, v) SELECT 0, md5(i::text) || md5((-i)::text) FROM generate_series(1, {ROWS}) i")
    return source


def clone(server, name, template, as_of=None):
    server.sql(f"CREATE DATABASE {name} TEMPLATE {template}" + (f" AS OF SYSTEM TIME '{as_of}'" if as_of else ""))
    return server.database(name)


def now(server):
    return server.value("SELECT clock_timestamp()::text, pg_sleep(0.005) FROM pg_sleep(0.005)")


def change(database, salt):
    database.sql(f"UPDATE t SET n = n + 1 WHERE id % 97 = {salt}", f"DELETE FROM t WHERE id % 89 = {salt}",
                 f"INSERT INTO t (n, v) VALUES ({salt}, 'new')")
    return database.sql(CONTENT)


def check(database, expected):
    equal((database.sql(CONTENT), database.sql(*BY_INDEX)), (expected, expected))


def test_clones_share_rows_and_outlive_their_sources():
    key = WORK / "key"
    key.write_text(os.urandom(32).hex())
    key.chmod(0o600)
    node = Node("--no-history", "--tiny-segments", "--master-key", f"file:{key}")
    a = create_source(node, "a")
    a.sql("VACUUM FULL", "CHECKPOINT")
    first, size = a.sql(CONTENT), metric(node, "store_table_bytes")
    b = clone(node, "b", "a")
    node.sql("CHECKPOINT")
    assert metric(node, "store_table_bytes") - size < metric(node, "store_shared_bytes") / 4
    assert b.value("SELECT pg_total_relation_size('t')") >= a.value("SELECT pg_total_relation_size('t')") / 2
    check(b, first)
    b.fails("23505", "INSERT INTO t VALUES (7)")
    expected = {"a": change(a, 1), "b": change(b, 2)}
    c = clone(node, "c", "b")
    expected |= {"c": change(c, 3), "b": change(b, 4)}
    node.kill()
    node.start()
    for name, content in expected.items():
        check(node.database(name), content)
    a.sql("TRUNCATE t")
    node.sql("DROP DATABASE b", "VACUUM FULL")
    node.kill()
    node.start()
    check(c, expected["c"])
    assert metric(node, "store_shared_bytes") > 0
    c.sql("VACUUM FULL t")
    check(c, expected["c"])
    node.sql("DROP DATABASE c")
    wait_until(lambda: node.sql("VACUUM FULL") or metric(node, "store_table_bytes") < size / 2, "the space")
    equal(metric(node, "store_shared_bytes"), 0)
    node.kill()


def test_as_of_system_time():
    node = Node()
    before = now(node)
    past = create_source(node, "past")
    past.sql("CREATE SEQUENCE spare", "SELECT nextval('spare')")
    first, moment = past.sql(CONTENT), now(node)
    change(past, 1)
    past.sql("DROP TABLE t", "DROP SEQUENCE spare", "CREATE TABLE later ()")
    with contextlib.closing(node.connect()) as connection:
        connection.cursor().execute("CREATE DATABASE early TEMPLATE past AS OF SYSTEM TIME %s::timestamptz", [moment])
        equal([notice.splitlines()[0] for notice in connection.notices],
              ['WARNING:  sequence "spare" restarts from its start value'])
    early = node.database("early")
    check(early, first)
    equal(early.sql("INSERT INTO t DEFAULT VALUES RETURNING id, to_regclass('later')"), [(ROWS + 1, None)])

    def is_history_gone():
        """A new node has no GC horizon until its first garbage collection."""
        try:
            node.sql("CREATE DATABASE wrong TEMPLATE past AS OF SYSTEM TIME '-1h'")
        except psycopg2.errors.InvalidCatalogName:
            return False
        except psycopg2.errors.SnapshotTooOld:
            return True
        raise AssertionError("cloned a database that did not exist")

    wait_until(is_history_gone, "the first garbage collection")
    for sqlstate, time in ("3D000", f"'{before}'"), ("22023", "'2200-01-01'"), ("22023", "NULL"):
        node.fails(sqlstate, f"CREATE DATABASE wrong TEMPLATE past AS OF SYSTEM TIME {time}")


def test_the_past_returns_nothing_that_another_role_has_taken_away():
    node = TrustingNode()
    node.sql("CREATE ROLE tenant LOGIN CREATEDB", "CREATE DATABASE own OWNER tenant", "CREATE DATABASE open IS_TEMPLATE true")
    tenant, admin = node.database("own", "tenant"), node.database("own")
    tenant.sql("CREATE TABLE t AS SELECT 1")
    admin.sql("CREATE FUNCTION kept() RETURNS int RETURN 1")
    tenant.fails("42501", f"CREATE DATABASE wrong TEMPLATE open AS OF SYSTEM TIME '{now(node)}'")
    for give, take in [("CREATE TABLE secret AS SELECT 1", "DELETE FROM secret"),
                       ("DROP TABLE secret; CREATE FUNCTION f() RETURNS int SECURITY DEFINER RETURN 1", "DROP FUNCTION f"),
                       ("GRANT EXECUTE ON FUNCTION pg_read_file(text) TO tenant",
                        "REVOKE EXECUTE ON FUNCTION pg_read_file(text) FROM tenant"),
                       ("SELECT lo_from_bytea(7, 'secret')", "SELECT lo_unlink(7)")]:
        admin.sql(give)
        moment = now(node)
        admin.sql(take)
        tenant.fails("42501", f"CREATE DATABASE wrong TEMPLATE own AS OF SYSTEM TIME '{moment}'")
    moment = now(node)
    tenant.sql("DROP TABLE t", "GRANT CREATE ON SCHEMA public TO PUBLIC")
    equal(clone(tenant, "mine", "own", moment).value("TABLE t"), 1)
    node.kill()


def test_backups_contain_the_shared_rows():
    place = f"'file://{WORK}/backups'"
    node = Node("-c", "aerolith.archive_interval=100ms")
    source = create_source(node, "a")
    node.sql(f"BACKUP CLUSTER TO {place}")
    in_backup = change(clone(node, "b", "a"), 1)
    node.sql(f"BACKUP CLUSTER TO {place}", f"ALTER SYSTEM SET aerolith.backup_to = {place}", "SELECT pg_reload_conf()")
    in_archive = change(clone(node, "c", "b"), 2)
    moment = now(node)
    source.sql("DROP TABLE t")
    with contextlib.closing(node.connect()) as connection:
        cursor = connection.cursor()

        def is_archived():
            cursor.execute(f"SHOW BACKUPS IN {place}")
            until = max(row[5] for row in cursor.fetchall())
            return node.value(f"SELECT timestamptz '{until}' > '{moment}'")

        wait_until(is_archived, "the archive")
    node.kill()
    restored = Node()
    restored.sql(f"RESTORE CLUSTER FROM {place} WITH (until = '{moment}')")
    check(restored.database("b"), in_backup)
    check(restored.database("c"), in_archive)
    restored.kill()


def retry(action):
    """Repeats an idempotent action after a failover, and while a session that has ended is still listed."""

    def attempt():
        try:
            return [action()]
        except psycopg2.Error as error:
            if not is_failover_error(error) and error.pgcode not in ("55000", "55006"):
                raise

    return wait_until(attempt)[0]


@contextlib.contextmanager
def transfers(database):
    """Keeps changing two rows at a time, but not the sum of `n`."""
    stop = threading.Event()

    def work():
        with contextlib.closing(database.connect()) as connection:
            while not stop.is_set():
                one, other = random.sample(range(1, ROWS + 1), 2)
                retry(lambda: connection.cursor().execute(
                    f"UPDATE t SET n = n + CASE id WHEN {one} THEN 1 ELSE -1 END WHERE id IN ({one}, {other})"))

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def test_random_changes_in_a_cluster():
    seed = int(os.environ.get("AEROLITH_SEED", 1))
    choose, size = random.Random(seed), int(os.environ.get("AEROLITH_CLONE_NODES", 3))
    cluster = Cluster(size, "--commit-groups=3", "--no-history", "--tiny-segments")
    source = create_source(cluster, "d0", "WITH (sharding = 'hash', shards = 4)")
    with transfers(source):
        busy = clone(cluster.nodes[-1], "busy", "d0")
    equal(busy.sql("SELECT count(*), sum(n) FROM t"), [(ROWS, 0)])
    groups = "SELECT array_agg(consensus_group ORDER BY start_key) FROM aerolith.shards WHERE relation::text = 't'"
    equal(busy.value(groups), source.value(groups))
    assert any(metric(node, "store_shared_bytes") > 0 for node in cluster.nodes)
    source.sql("UPDATE t SET n = 0 WHERE n < 0")
    expected = {"d0": source.sql(CONTENT)}

    def add_clone(name):
        new = f"d{round_number + 1}"
        with contextlib.suppress(psycopg2.errors.DuplicateDatabase):
            retry(lambda: clone(choose.choice(cluster.nodes), new, name))
        expected[new] = expected[name]

    def write(name):
        salt = choose.randrange(89)
        retry(lambda: cluster.database(name).sql(f"""UPDATE t SET n = {salt} WHERE id % 97 = {salt};
            DELETE FROM t WHERE id % 89 = {salt}; INSERT INTO t VALUES ({-salt}, 1, 'new') ON CONFLICT DO NOTHING"""))
        expected[name] = retry(lambda: cluster.database(name).sql(CONTENT))

    def drop(name):
        if len(expected) > 1:
            retry(lambda: cluster.sql(f"DROP DATABASE IF EXISTS {name}"))
            del expected[name]

    def split(name):
        shards = cluster.database(name).value("SELECT count(*) FROM aerolith.shards WHERE relation::text = 't'")
        retry(lambda: cluster.database(name).sql(f"ALTER TABLE t SPLIT INTO {min(shards + 2, 12)}"))

    def place(name):
        retry(lambda: cluster.database(name).sql(f"ALTER TABLE t SET (replicas = {choose.choice([0, 3])})"))

    def compact(_):
        for node in cluster.nodes:
            retry(lambda: node.sql("VACUUM FULL"))

    def miss_a_clone(name):
        node = choose.choice(cluster.nodes)
        node.kill()
        new = f"d{round_number + 1}"
        with contextlib.suppress(psycopg2.errors.DuplicateDatabase):
            retry(lambda: clone(cluster, new, name))
        expected[new] = expected[name]
        write(name)
        drop(name)
        node.start()

    actions = [add_clone, write, add_clone, write, split, drop, compact]
    rounds = int(os.environ.get("AEROLITH_CLONE_ROUNDS", 0))
    actions += choose.choices(actions + [place, miss_a_clone], k=rounds)
    for round_number, action in enumerate(actions):
        name = choose.choice(sorted(expected))
        if rounds:
            print(f"seed {seed}: {action.__name__} {name}", flush=True)
        (drop if len(expected) > 5 else action)(name)
        for name, content in expected.items():
            retry(lambda: check(choose.choice(cluster.nodes).database(name), content))
    retry(lambda: cluster.sql("SELECT aerolith.scrub()"))
    equal(retry(lambda: cluster.sql("SELECT * FROM aerolith.digests WHERE NOT agrees")), [])
    cluster.kill()


run_tests()

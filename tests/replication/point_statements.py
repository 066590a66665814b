"""Tests the statements that need no snapshot from the oracle; see point-statements.md and
provisional-snapshots.md in docs/internals.

They kill no node, and share the cluster of commit_groups_test.py.
"""
import itertools
import threading

import psycopg2

from servers import equal, wait_until

READ = "SELECT n FROM item WHERE id = 1"


class Session:
    """A session at a node that does not lead the system group."""

    def __init__(self, cluster, *setup):
        leader = int(cluster.value("SELECT max(value) FROM aerolith.node_metrics WHERE name = 'leader'"))
        self.node_id = leader % 3 + 1
        self.other, node = cluster.nodes[leader - 1], cluster.nodes[leader % 3]
        self.cursor, self.monitor = node.connect().cursor(), node.connect().cursor()
        for statement in setup:
            self.cursor.execute(statement)

    def run(self, statement):
        """Returns the rows, the number of changed rows, or the SQLSTATE."""
        try:
            self.cursor.execute(statement)
        except psycopg2.Error as error:
            return error.pgcode
        return self.cursor.fetchall() if self.cursor.description else self.cursor.rowcount

    def metric(self, name):
        self.monitor.execute("SELECT sum(value) FROM aerolith.node_metrics WHERE name = %s", [name])
        return self.monitor.fetchone()[0]

    def is_point(self, statement):
        before = self.metric("point_statements")
        result = self.run(statement)
        assert not isinstance(result, str), f"{statement} failed with {result}"
        return self.metric("point_statements") > before

    def await_lease(self, statement=READ):
        # An election can make this node the leader, which has no lease.
        wait_until(lambda: self.is_point(statement) or self.metric("leader") == self.node_id, statement)


def test_which_statements_qualify(cluster):
    for node in cluster.nodes:
        node.wait_for("SELECT count(*) - count(leader), count(DISTINCT leader) FROM aerolith.raft_groups", [(0, 3)])
    cluster.sql("CREATE TABLE item (id int PRIMARY KEY, n int CHECK (n >= 0), at timestamp, body text)",
                "ALTER TABLE item SPLIT AT VALUES (2)", "INSERT INTO item SELECT generate_series(1, 100), 0",
                "CREATE FUNCTION total() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN sum(n) FROM item; END'",
                "CREATE DOMAIN low AS int CHECK (VALUE > total()); CREATE TYPE pair AS (a low, b int)",
                "CREATE TABLE counted (id serial PRIMARY KEY, many low[], pair pair)",
                "CREATE TABLE base (id int); CREATE TABLE heir () INHERITS (base); CREATE TABLE ruled (id int)",
                "CREATE TRIGGER same BEFORE UPDATE ON heir FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()",
                "CREATE RULE copy AS ON INSERT TO ruled DO ALSO DELETE FROM base")
    session = Session(cluster, "PREPARE by_key AS SELECT * FROM item WHERE id = $1")
    for statement in [READ, READ + " LIMIT 1", READ + " FOR UPDATE", "EXECUTE by_key(2)", "DELETE FROM item WHERE id = 9",
                      "UPDATE item SET n = n * 1, at = current_timestamp WHERE id = 1 RETURNING n",
                      READ + " OR id = 2", READ + " AND n = (SELECT n FROM item WHERE id = 2)", "SELECT sum(n) FROM item",
                      "UPDATE item SET n = n WHERE id < 5", "SELECT nextval('counted_id_seq') FROM generate_series(1, 3)"]:
        session.await_lease(statement)
    for statement in [READ + " AND n = total()", "SELECT nextval('counted_id_seq') FROM item", "SELECT FROM pg_class",
                      "MERGE INTO base USING (VALUES (1)) s (n) ON id = n WHEN MATCHED THEN UPDATE SET id = n",
                      "INSERT INTO ruled VALUES (1)",
                      "SELECT query_to_xml('TABLE item', true, true, '') FROM item WHERE id = 1",
                      *(f"INSERT INTO counted ({column}) VALUES ({value})"
                        for column, value in [("many", "'{1}'"), ("many", "ARRAY[1]"), ("pair", "'(1,2)'"), ("pair.a", 1)]),
                      f"BEGIN ISOLATION LEVEL REPEATABLE READ; {READ}; COMMIT"]:
        for table in ["counted", "base", "ruled"]:
            session.await_lease(f"SELECT FROM {table} WHERE id = 1")
        session.await_lease()
        assert not session.is_point(statement), statement


def test_acknowledged_writes_are_visible(cluster):
    session = Session(cluster)
    writer = session.other.connect().cursor()
    session.await_lease()
    for n in range(1, 11):
        writer.execute(f"UPDATE item SET n = {n}, body = repeat('x', {n} * 50000) WHERE id <= 2")
        equal(session.run(f"SELECT n, length(body) FROM item WHERE id = {1 + n % 2}"), [(n, n * 50000)])
        writer.execute(f"INSERT INTO item VALUES (9, {n})")
        equal(session.run(f"UPDATE item SET n = n + 1 WHERE id = 9 AND n = {n}"), 1)
        equal(session.run("DELETE FROM item WHERE id = 9 RETURNING n"), [(n + 1,)])
    equal(session.run(f"BEGIN; SAVEPOINT s; UPDATE item SET n = 0 WHERE id = 1; {READ}"), [(0,)])
    equal(session.run(f"ROLLBACK TO s; {READ}"), [(10,)])
    writer.execute("UPDATE item SET n = 1, body = NULL")
    equal(session.run(READ), [(1,)])
    session.other.fails("55P03", "BEGIN; LOCK item NOWAIT")
    session.run("COMMIT")


def test_an_outdated_snapshot_restarts_the_statement(cluster):
    cluster.sql("CREATE TABLE stock (id int PRIMARY KEY, kind int, n int)", "CREATE INDEX ON stock (kind)",
                "ALTER TABLE stock SPLIT AT VALUES (50)", "INSERT INTO stock SELECT g, g % 2, 0 FROM generate_series(1, 99) g")
    session = Session(cluster, "SET enable_seqscan = off")
    writer = session.other.connect().cursor()
    before = session.metric("read_restarts")

    def has_restarted():
        # Each text has its own backoff, and this one has no failures yet.
        name = f"run{next(runs)}"
        session.await_lease("SELECT FROM stock WHERE id = 1")
        session.await_lease("DELETE FROM stock WHERE id = 0")
        for change, statement, expected in [
                ("INSERT INTO stock VALUES (100, 7, 1)", f"SELECT id {name} FROM stock WHERE kind = 7", [(100,)]),
                ("UPDATE stock SET n = 2 WHERE id IN (1, 100)", f"SELECT sum(n) {name} FROM stock", [(4,)]),
                ("DELETE FROM stock WHERE id = 100", f"SELECT count(*) {name} FROM stock WHERE id > 90", [(9,)]),
                # The first shard is written before the second turns out to have changed.
                ("UPDATE stock SET n = 2 WHERE id = 99",
                 f"UPDATE stock SET n = n + 1 WHERE n = 2 OR n = 3 RETURNING id, n {name}", [(1, 3), (99, 3)])]:
            writer.execute(change)
            equal(session.run(statement), expected)
        writer.execute("UPDATE stock SET n = 0")
        return session.metric("read_restarts") > before or session.metric("leader") == session.node_id

    runs = itertools.count()
    wait_until(has_restarted, "a restart")
    # A result that is too large to hold back arrives once.
    session.await_lease("SELECT FROM stock WHERE id = 1")
    equal(len(session.run("SELECT a.id, b.id FROM stock a, stock b, stock c WHERE a.n + b.n = c.n AND c.id < 3")), 2 * 99 * 99)
    cluster.sql("DROP TABLE stock")


def test_a_restart_keeps_no_result_of_the_first_run(cluster):
    cluster.sql("CREATE TABLE twin (id int PRIMARY KEY, n int)", "INSERT INTO twin VALUES (1, 0), (2, 0)")
    session, is_done = Session(cluster), threading.Event()
    writer = session.other.connect().cursor()

    def write():
        while not is_done.is_set():
            writer.execute("UPDATE twin SET n = n + 1")

    first, second = "(SELECT n FROM twin WHERE id < 2)", "(SELECT n FROM twin WHERE id > 1)"
    thread = threading.Thread(target=write, daemon=True)
    thread.start()
    try:
        for run in range(100):
            for query in [f"SELECT {first} = {second}", f"SELECT n IN {first} FROM twin WHERE id > 1",
                          f"WITH a AS MATERIALIZED {first} SELECT a.n = b.n FROM a, {second} b",
                          f"SELECT count(*) = 1 FROM {first} a JOIN {second} b USING (n)"]:
                # Each text has its own backoff.
                equal((query, session.run(f"{query} LIMIT {run + 1}")), (query, [(True,)]))
    finally:
        is_done.set()
        thread.join()
    cluster.sql("DROP TABLE twin")


def test_constraints_see_acknowledged_writes(cluster):
    cluster.sql("CREATE TABLE shelf (id int PRIMARY KEY, code int UNIQUE)",
                """CREATE TABLE box (id serial PRIMARY KEY, shelf int REFERENCES shelf ON DELETE CASCADE,
                                     code int REFERENCES shelf (code))""")
    session = Session(cluster)
    writer = session.other.connect().cursor()
    for n in range(1, 31, 3):
        session.await_lease("INSERT INTO box DEFAULT VALUES")
        session.await_lease("DELETE FROM shelf WHERE id = 0")
        writer.execute(f"INSERT INTO shelf VALUES ({n}, {n})")
        equal(session.run(f"INSERT INTO box (shelf) VALUES ({n})"), 1)
        writer.execute(f"INSERT INTO shelf VALUES ({n + 1}, {n + 1})")
        equal(session.run(f"INSERT INTO box (code) VALUES ({n + 1})"), 1)
        writer.execute(f"INSERT INTO shelf VALUES ({n + 2}, {n + 2})")
        equal(session.run(f"INSERT INTO shelf VALUES (0, {n + 2})"), "23505")
        writer.execute(f"INSERT INTO box (code) VALUES ({n + 2})")
        equal(session.run(f"DELETE FROM shelf WHERE id = {n + 2}"), "23503")
        writer.execute(f"INSERT INTO box (shelf) VALUES ({n})")
        equal(session.run(f"DELETE FROM shelf WHERE id = {n}"), 1)
        equal(session.run("SELECT count(shelf) FROM box"), [(0,)])
        writer.execute(f"DELETE FROM box; DELETE FROM shelf WHERE id = {n + 1}")
        equal(session.run(f"INSERT INTO box (shelf) VALUES ({n + 1})"), "23503")
    cluster.sql("DROP TABLE box, shelf")


def test_acknowledged_catalog_changes_apply(cluster):
    cluster.sql("CREATE ROLE readers; CREATE ROLE ann IN ROLE readers; GRANT SELECT ON item TO readers")
    session = Session(cluster, "SET ROLE ann")
    owner = session.other.connect().cursor()
    for changes, expected, undo in [
            (["REVOKE readers FROM ann"], "42501", "GRANT readers TO ann"),
            (["BEGIN; REVOKE SELECT ON item FROM readers", "PREPARE TRANSACTION 'r'", "COMMIT PREPARED 'r'"], "42501",
             "GRANT SELECT ON item TO readers"),
            (["ALTER TABLE item ENABLE ROW LEVEL SECURITY"], [], "CREATE POLICY low ON item USING (n < 5)"),
            (["ALTER TABLE item ALTER id TYPE bigint USING id + 1"], [],
             "INSERT INTO item VALUES (1, 1)")]:
        for change in changes:
            session.await_lease()
            owner.execute(change)
        equal(session.run(READ), expected)
        owner.execute(undo)
        equal(session.run(READ), [(1,)])

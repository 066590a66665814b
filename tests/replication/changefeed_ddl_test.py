"""A consumer of a changefeed keeps an exact copy of a table, although DDL adds, removes and converts rows."""

import json

from servers import WORK, Node, equal, run_tests

SCHEMA = """
CREATE TYPE pair AS (a int, b int);
CREATE TABLE t (id int PRIMARY KEY, v int, c pair DEFAULT (1, 2)) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10);
CREATE TABLE high (c pair, v int, id int NOT NULL) PARTITION BY RANGE (id);
CREATE TABLE leaf PARTITION OF high DEFAULT;
INSERT INTO t VALUES (1, 1), (2, 2); INSERT INTO high VALUES (NULL, 11, 11)"""
ATTACH, DETACH = "ALTER TABLE t ATTACH PARTITION high FOR VALUES FROM (10) TO (20)", "ALTER TABLE t DETACH PARTITION high"

# Each transaction, with the operations that a feed without a filter sends.
STEPS = [
    (ATTACH, "r"),
    ("ALTER TABLE t ALTER v TYPE int USING v + 1", "rrr"),
    ("VACUUM FULL t", ""),
    ("ALTER TABLE t ADD unset int; ALTER TABLE t DROP unset", ""),
    ("BEGIN; SAVEPOINT s; ALTER TABLE t ALTER v TYPE int USING 0; ROLLBACK TO s; COMMENT ON TABLE t IS 'x'; COMMIT", ""),
    ("ALTER TABLE t ADD w int DEFAULT 5", "rrr"),
    ("ALTER TYPE pair DROP ATTRIBUTE a", "rrr"),
    (f"{DETACH}; UPDATE high SET id = 12; {ATTACH}", "tr"),
    (f"{DETACH}; TRUNCATE t; {ATTACH}; INSERT INTO t VALUES (3, 3, NULL)", "tctr"),
    (DETACH + " CONCURRENTLY", "t"),
    (f"{ATTACH}; INSERT INTO t VALUES (13, 13, NULL); {DETACH}", "ct"),
    (f"{ATTACH}; TRUNCATE high", "tt"),
    ("CREATE TABLE rest PARTITION OF t DEFAULT; INSERT INTO t VALUES (21, 21, NULL)", "c"),
    ("DROP TABLE low", "t"),
]


class Consumer:
    """Polls a feed with a cursor, and applies its messages to `rows`."""

    def __init__(self, database, table):
        self.database, self.create, self.rows = database, f"CREATE CHANGEFEED FOR TABLE {table} WITH (resolved, ", {}
        self.options = "initial_scan = 'only')"
        self.poll()

    def poll(self):
        *events, last = (value for _, _, value in self.database.sql(self.create + self.options))
        self.options = f"cursor = '{last['resolved']}', until = 'now')"
        return apply(events, self.rows)


def apply(events, rows):
    """Returns the operations as a string."""
    for event in (events := [event for event in events if "op" in event]):
        partition = event["source"].get("partition")
        if event["op"] == "t":
            for key in [key for key, (origin, _) in rows.items() if partition in (None, origin)]:
                del rows[key]
        if event["before"]:
            rows.pop(event["before"]["id"], None)
        if event["after"]:
            rows[event["after"]["id"]] = partition, event["after"]
    return "".join(event["op"] for event in events)


def check(database, rows, query):
    equal([rows[key][1:] for key in sorted(rows)], database.sql(f"SELECT to_json(q) FROM ({query}) q ORDER BY id"))


def prepared(node, name, schema):
    database = node.create_database(name)
    database.sql(schema, f"SELECT pg_create_logical_replication_slot('{name}', 'pgoutput')")  # keeps cursors valid
    return database


def test_partitions_and_conversions(node):
    database = prepared(node, "steps", SCHEMA)
    whole, odd, late = (Consumer(database, table) for table in ("t", "t (id) WHERE (v % 2 = 1)", "t"))
    for statement, operations in STEPS:
        database.sql(statement)
        equal((statement, whole.poll()), (statement, operations))
        check(database, whole.rows, "TABLE t")
        odd.poll()
        check(database, odd.rows, "SELECT id FROM t WHERE v % 2 = 1")
    late.poll()
    check(database, late.rows, "TABLE t")


def test_filter_resumes_across_added_column(node):
    database = prepared(node, "added", """
        CREATE TABLE t (id int PRIMARY KEY, v int) PARTITION BY RANGE (id); CREATE TABLE t1 PARTITION OF t DEFAULT;
        INSERT INTO t VALUES (1, 5), (2, 0)""")
    consumer = Consumer(database, "t WHERE (v > 2)")
    database.sql("UPDATE t SET v = v + 1", "ALTER TABLE t ADD z int", "UPDATE t SET z = 1")
    equal(consumer.poll(), "uu")
    check(database, consumer.rows, "SELECT * FROM t WHERE v > 2")


def test_labels_are_those_of_the_change(node):
    database = prepared(node, "labels", "CREATE TYPE e AS ENUM ('old'); CREATE TYPE c AS (was e[]); CREATE TABLE t (id int, v c)")
    consumer = Consumer(database, "t")
    database.sql("INSERT INTO t VALUES (1, '({old})')", "ALTER TYPE e RENAME VALUE 'old' TO 'new'",
                 "ALTER TYPE c RENAME ATTRIBUTE was TO now", "INSERT INTO t VALUES (2, '({new})')")
    consumer.poll()
    equal([row["v"] for _, row in consumer.rows.values()], [dict(was=["old"]), dict(now=["new"])])


def test_converted_storage_is_gone_before_the_scan(with_history):
    for node in with_history, Node("--no-history"):
        node.sql("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t SELECT generate_series(1, 3000)")
        job = node.value(f"CREATE CHANGEFEED FOR TABLE t INTO 'file://{WORK}/feed{node.port}'")
        node.wait_for("SELECT resolved IS NOT NULL FROM aerolith.changefeeds")
        node.sql(f"PAUSE JOB {job}", "ALTER TABLE t ALTER id TYPE int USING -id", "DELETE FROM t WHERE id = -1", "VACUUM FULL t", "VACUUM")
        node.kill()
        node.start()
        now = node.value(f"RESUME JOB {job}", "SELECT (pg_current_wal_lsn() - '0/0') / 4")
        node.wait_for(f"SELECT resolved >= {now} FROM aerolith.changefeeds")
        files, rows = sorted(WORK.glob(f"feed{node.port}/*/*.ndjson")), {}
        apply([json.loads(line)["value"] for file in files for line in file.open()], rows)
        check(node, rows, "TABLE t")


run_tests(Node())

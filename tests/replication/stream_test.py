"""The change stream and its slots, read through the SQL functions with test_decoding."""

import os
import re
from concurrent.futures import ThreadPoolExecutor

from servers import WORK, Cluster, Node, Postgres, equal, run_tests, wait_until

CREATE = "SELECT pg_create_logical_replication_slot('s', 'test_decoding')"
DROP = "SELECT pg_drop_replication_slot('s')"
CHANGES = "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL, 'include-xids', '0', 'skip-empty-xacts', '1')"
SLOTS = "SELECT count(*) FROM pg_replication_slots"

# One query string per line. The slot is read only after the last, when most of the definitions are gone.
WORKLOAD = """
CREATE TABLE t (id int PRIMARY KEY, u text UNIQUE, n numeric DEFAULT 1.50); ALTER TABLE t REPLICA IDENTITY FULL
INSERT INTO t VALUES (2, 'b'), (1, 'a')
UPDATE t SET u = 'x' WHERE id = 1; UPDATE t SET u = 'a' WHERE id = 2; UPDATE t SET u = 'b', id = 0 WHERE id = 1
INSERT INTO t VALUES (3); DELETE FROM t WHERE id = 3
BEGIN; INSERT INTO t VALUES (4); ROLLBACK
BEGIN; INSERT INTO t VALUES (5); SAVEPOINT a; INSERT INTO t SELECT generate_series(100, 4000); ROLLBACK TO a
INSERT INTO t SELECT generate_series(5000, 7000); SAVEPOINT b; DELETE FROM t; ROLLBACK TO b; COMMIT
DO $$ BEGIN INSERT INTO t VALUES (6), (5); EXCEPTION WHEN unique_violation THEN INSERT INTO t VALUES (7); END $$
INSERT INTO t VALUES (8), (7), (9) ON CONFLICT (id) DO UPDATE SET n = t.n * 2
INSERT INTO t VALUES (9), (10) ON CONFLICT DO NOTHING
MERGE INTO t USING (VALUES (10)) v (i) ON id = i WHEN MATCHED THEN DELETE
SET track_counts = off; DELETE FROM t WHERE id = 9
BEGIN; INSERT INTO t VALUES (11); PREPARE TRANSACTION 'late'
BEGIN; INSERT INTO t VALUES (12); PREPARE TRANSACTION 'never'
INSERT INTO t VALUES (13)
COMMIT PREPARED 'late'
ROLLBACK PREPARED 'never'
INSERT INTO t VALUES (14); TRUNCATE t, t RESTART IDENTITY; INSERT INTO t VALUES (14)
UPDATE t SET n = 2; ALTER TABLE t ADD c int DEFAULT 7; UPDATE t SET n = 3; ALTER TABLE t DROP u; UPDATE t SET n = 4
UPDATE t SET n = 5; ALTER TABLE t ALTER c TYPE text; UPDATE t SET c = 'seven'
BEGIN; SAVEPOINT a; ALTER TABLE t ADD x int; UPDATE t SET x = 1; ROLLBACK TO a; UPDATE t SET n = 6; COMMIT
VACUUM FULL t
CREATE TABLE copied AS TABLE t
CREATE TEMP TABLE tmp AS TABLE t; CREATE UNLOGGED TABLE unlogged AS TABLE t; TRUNCATE tmp, unlogged
CREATE TABLE child (id int PRIMARY KEY REFERENCES t ON DELETE CASCADE); INSERT INTO child VALUES (14)
DELETE FROM t
CREATE TABLE p (id int PRIMARY KEY, v text) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)
CREATE TABLE p2 (v text, id int NOT NULL); ALTER TABLE p ATTACH PARTITION p2 DEFAULT
INSERT INTO p VALUES (1, 'moves'); UPDATE p SET id = 2; TRUNCATE p
CREATE SCHEMA x; CREATE TYPE x.mood AS ENUM ('ok'); CREATE TYPE x.pair AS (a int, b text)
CREATE TABLE x.typed (m x.mood, p x.pair, ms x.mood[])
INSERT INTO x.typed VALUES ('ok', (1, 'one'), '{ok}')
ALTER TYPE x.mood ADD VALUE 'sad'; ALTER TYPE x.pair ADD ATTRIBUTE c date, DROP ATTRIBUTE a
ALTER TABLE x.typed RENAME TO last; INSERT INTO x.last VALUES ('sad', ('two', '2020-01-01')); DROP SCHEMA x CASCADE
CREATE SCHEMA brief; CREATE TABLE brief.t (a serial); INSERT INTO brief.t VALUES (1); DROP SCHEMA brief CASCADE
BEGIN; SELECT pg_logical_emit_message(true, 'p', 'lost'), pg_logical_emit_message(false, 'p', 'kept'); ROLLBACK
INSERT INTO t VALUES (16); SELECT pg_logical_emit_message(true, 'p', repeat('long', 20000)::bytea)
SET synchronous_commit = off; INSERT INTO t VALUES (15)
RESET synchronous_commit; DROP TABLE t, child, p, copied
""".strip().splitlines()


def changes(database):
    return [data for data, in database.sql(CHANGES)]


def inserted(database):
    return [int(match[1]) for data in changes(database) if (match := re.search(r"INSERT: id\[integer\]:(\d+)", data))]


def test_workload_decodes_as_in_postgresql(node):
    postgres = Postgres()
    for server in postgres, node:
        server.sql(CREATE, *WORKLOAD)
    node.sql("VACUUM FULL")
    node.kill()
    node.start()
    for ours, theirs in zip(changes(node), changes(postgres), strict=True):
        equal(ours, theirs)
    equal(changes(node), [])
    node.sql(DROP)
    postgres.kill()


def test_out_of_line_values_are_complete(node):
    node.sql("CREATE TABLE big (id int PRIMARY KEY, t text, j jsonb); ALTER TABLE big REPLICA IDENTITY FULL",
             "INSERT INTO big SELECT 1, string_agg(md5(i::text), ''), jsonb_object_agg(i, md5(i::text)) "
             "FROM generate_series(1, 4000) i", CREATE)
    row = "SELECT format('id[integer]:%s t[text]:%L j[jsonb]:%L', id, t, j) FROM big"
    for statement in ("UPDATE big SET id = 2", "UPDATE big SET j['7'] = '0'", "UPDATE big SET t = repeat('x', 9000)",
                      "INSERT INTO big VALUES (2) ON CONFLICT (id) DO UPDATE SET j = big.j - '8'", "DELETE FROM big"):
        old, new = node.value(row), node.value(statement, row)
        change = f"UPDATE: old-key: {old} new-tuple: {new}" if new else f"DELETE: {old}"
        assert changes(node) == ["BEGIN", f"table public.big: {change}", "COMMIT"], statement
    node.sql(DROP)


def recorded_bytes(node, slot, statement):
    """Returns the bytes that the statement adds to the stream."""
    retained = f"SELECT sum(value) FROM aerolith.node_metrics WHERE name = 'slot_retained_bytes' AND label = 'slot {slot}'"
    node.sql(f"SELECT pg_replication_slot_advance('{slot}', pg_current_wal_lsn())")
    node.wait_for(retained, 0)
    node.sql(statement + "; SELECT pg_logical_emit_message(true, 'p', 'end')")
    return wait_until(lambda: node.value(retained))


def test_unchanged_large_values_are_not_copied(node):
    body = "SELECT string_agg(md5(i::text), '') FROM generate_series(1, 9000) i"
    node.sql("CREATE TABLE page (id int PRIMARY KEY, n int, body text)", f"INSERT INTO page VALUES (1, 0, ({body}))", CREATE)
    assert recorded_bytes(node, "s", "UPDATE page SET n = 1") < 1000
    # The slot keeps the values that it refers to.
    node.sql("UPDATE page SET n = 2", "UPDATE page SET body = 'short'", "VACUUM page", "VACUUM FULL", "DROP TABLE page")
    node.kill()
    node.start()
    node.sql("VACUUM FULL")
    values = [match[1] for data in changes(node) if (match := re.search(r"body\[text\]:'(.*)'", data))]
    assert values == [node.value(body)] * 2 + ["short"]
    node.sql(DROP)


def test_a_slot_for_pgoutput_records_only_published_tables(node):
    inserts = """SELECT count(*) FROM pg_logical_slot_get_binary_changes('s', NULL, NULL, 'proto_version', '1',
                 'publication_names', 'some') WHERE get_byte(data, 0) = ascii('I')"""
    fill = "INSERT INTO {} SELECT generate_series(1, 1000)"
    node.sql("CREATE TABLE shown (id int); CREATE TABLE other (id int); CREATE PUBLICATION \"some\" FOR TABLE shown",
             CREATE.replace("test_decoding", "pgoutput"))
    assert recorded_bytes(node, "s", fill.format("other")) < 1000 < recorded_bytes(node, "s", fill.format("shown"))
    node.sql('ALTER PUBLICATION "some" ADD TABLE other', fill.format("other"))
    equal(node.value(inserts), 2000)
    node.fails("0A000", "SELECT pg_copy_logical_replication_slot('s', 'copy', false, 'test_decoding')")
    node.sql(DROP, 'DROP PUBLICATION "some"; DROP TABLE shown, other')


def test_concurrent_ddl_during_a_transaction_with_ddl(node):
    database = node.create_database("concurrent")
    database.sql("CREATE TYPE e AS ENUM ('early'); CREATE TABLE t (v e)", CREATE.replace("test_decoding", "pgoutput"))
    writer = database.connect().cursor()
    writer.execute("BEGIN; CREATE TABLE other (); INSERT INTO t VALUES ('early')")
    database.sql("CREATE PUBLICATION p FOR TABLE t", "ALTER TYPE e ADD VALUE 'late' BEFORE 'early'")
    writer.execute("INSERT INTO t VALUES ('late'); COMMIT")
    sent = database.value("""SELECT string_agg(encode(data, 'escape'), '')
        FROM pg_logical_slot_get_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')""")
    equal(re.findall("early|late", sent), ["early", "late"])
    database.sql(DROP)


def test_types_that_no_committed_catalog_has(node):
    cases = [("x.e", "a"), ("x.e[]", "{a}"), ("x.d", "{a}"), ("x.c", "({a},t)"), ("x.v", "(a)"), ("x.r", "[a,b)"),
             ("x.m", "{[a,b)}"), ("lasting", "(1,a)")]
    node.sql("CREATE TABLE holder (); CREATE PUBLICATION everything FOR ALL TABLES; CREATE TYPE lasting AS (i int)", CREATE)
    for name, value in cases:
        node.sql(f"""CREATE SCHEMA x; CREATE TYPE x.e AS ENUM ('a', 'b'); CREATE DOMAIN x.d AS x.e[];
            CREATE COLLATION x.o FROM "C"; CREATE TYPE x.c AS (d x.d, t text COLLATE x.o);
            CREATE VIEW x.v AS SELECT 'a'::x.e; CREATE TYPE x.r AS RANGE (subtype = x.e, multirange_type_name = x.m);
            ALTER TYPE lasting ADD ATTRIBUTE e x.e; ALTER TABLE holder ADD v {name} DEFAULT '{value}'::{name};
            INSERT INTO holder DEFAULT VALUES; CREATE FUNCTION x.f() RETURNS int RETURN 1;
            CREATE TABLE x.t (a serial, b int DEFAULT x.f(), c text DEFAULT 'a'::x.e::text COLLATE x.o);
            INSERT INTO x.t DEFAULT VALUES;
            ALTER TABLE holder DROP v; ALTER TYPE lasting DROP ATTRIBUTE e; DROP SCHEMA x CASCADE""")
    # Registering this many labels frees the unused types, between the record of x.e and that of its domain.
    labels = ", ".join(f"'{number}'" for number in range(3000))
    large = "".join(f"CREATE TYPE x.l{n} AS ENUM ({labels}); ALTER TABLE holder ADD l{n} x.l{n};" for n in range(4))
    node.sql(f"""CREATE SCHEMA x; CREATE TYPE x.e AS ENUM ('a'); ALTER TABLE holder ADD e x.e; {large}
        CREATE DOMAIN x.d AS x.e; ALTER TABLE holder ADD v x.d; INSERT INTO holder (v) VALUES ('a');
        DROP SCHEMA x CASCADE""")
    cases.append(("x.d", "a"))
    node.kill()  # The writer's process still knows the types.
    node.start()
    for plugin, options in (("pgoutput", "proto_version,1,publication_names,everything,binary,on"),
                            ("wal2json", "include-default,on")):
        assert node.sql(f"SELECT pg_copy_logical_replication_slot('s', 'copy', false, '{plugin}')",
                        f"SELECT pg_logical_slot_get_binary_changes('copy', NULL, NULL, VARIADIC '{{{options}}}')")
        node.sql(DROP.replace("'s'", "'copy'"))
    equal([data.split("'")[1] for data in changes(node) if "holder: INSERT" in data], [value for _, value in cases])
    node.sql(DROP, "DROP PUBLICATION everything")


def test_binary_message_does_not_stop_a_text_consumer(node):
    node.sql(CREATE, r"SELECT pg_logical_emit_message(false, 'p', '\xff6100c3a9e2'::bytea)")
    equal(changes(node), ["message: transactional: 0 prefix: p, sz: 6 content:\ufffda\ufffd\xe9\ufffd"])
    node.sql(DROP)


def check_creation_waits(writer, creator):
    """A transaction that began to write before the slot existed must not appear in part."""
    writer.sql("CREATE TABLE known (id int)", "INSERT INTO known VALUES (0)")
    for table, first in ("known", "INSERT INTO known VALUES (1)"), ("fresh", "CREATE TABLE fresh AS SELECT 1 AS id"):
        session = writer.connect().cursor()
        session.execute(f"BEGIN; {first}")
        with ThreadPoolExecutor() as pool:
            created = pool.submit(creator.sql, CREATE)
            creator.wait_for(SLOTS, 1)
            writer.sql("INSERT INTO known VALUES (2)")  # is not blocked
            session.execute(f"INSERT INTO known VALUES (3); INSERT INTO {table} VALUES (4); COMMIT")
            created.result()
        session.execute(f"INSERT INTO {table} VALUES (5)")
        equal(inserted(creator), [5])
        creator.sql(DROP)


def check_large_transaction(writer, reader):
    writer.sql(f"COPY (SELECT i, repeat('x', 2000) FROM generate_series(3000, 1, -1) i) TO '{WORK}/rows'",
               f"COPY wide FROM '{WORK}/rows'")
    equal(inserted(reader), list(range(3000, 0, -1)))


def test_creation_waits_for_writers(node):
    check_creation_waits(node, node)
    node.fails("25001", "BEGIN", "LOCK known", CREATE)
    equal(node.value(SLOTS), 0)


def test_stalled_slot_is_invalidated(node):
    node.sql("CREATE TABLE wide (id int PRIMARY KEY, v text)", CREATE)
    check_large_transaction(node, node)
    equal(node.sql("SELECT total_txns, total_bytes > 6000000 FROM pg_stat_replication_slots"), [(1, True)])
    equal(node.value("SELECT pg_stat_reset_replication_slot('s')", "SELECT total_txns FROM pg_stat_replication_slots"), 0)
    node.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'", "SELECT pg_reload_conf()", "DELETE FROM wide WHERE id < 100")
    node.wait_for("SELECT safe_wal_size BETWEEN 800000 AND 850000 FROM pg_replication_slots")
    node.sql("DELETE FROM wide WHERE id < 1000")
    node.wait_for("SELECT wal_status, restart_lsn FROM pg_replication_slots", [("lost", None)])
    equal(node.sql("SELECT invalidation_reason, conflicting, synced FROM pg_replication_slots"), [("wal_removed", False, False)])
    equal(node.value("SELECT value FROM aerolith.node_metrics WHERE name = 'slot_invalidated'"), 1)
    assert "invalidated" in node.fails("55000", CHANGES)
    node.sql(DROP, "ALTER SYSTEM RESET max_slot_wal_keep_size", "SELECT pg_reload_conf()", "DROP TABLE wide")


def test_consumed_changes_free_their_space(_):
    node = Node()
    size = "SELECT value > 5e6 FROM aerolith.node_metrics WHERE name = 'store_table_bytes'"
    noise = os.urandom(100_000).hex()
    node.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '16MB'", "SELECT pg_reload_conf()", CREATE,
             f"SELECT pg_logical_emit_message(true, 'p', '\\x{noise}'::bytea) FROM generate_series(1, 100)",
             "VACUUM FULL", "CHECKPOINT", SLOTS)
    assert node.value(size)
    node.sql("SELECT pg_replication_slot_advance('s', pg_current_wal_lsn())")
    node.wait_for(size, False)
    node.kill()


def test_slots_belong_to_a_database(node):
    other = node.create_database("other")
    other.sql(CREATE)
    node.sql(CREATE.replace("'s'", "'second'"), "CREATE TABLE here AS SELECT 1 AS id", DROP.replace("'s'", "'second'"))
    equal(changes(other), [])
    node.fails("55000", CHANGES)
    equal(node.value("DROP DATABASE other", SLOTS), 0)


def test_backups_omit_slots(node):
    node.sql(CREATE, "CREATE TABLE saved AS SELECT 1 AS id", f"BACKUP CLUSTER TO 'file://{WORK}/backup'", DROP)
    restored = Node()
    restored.sql(CREATE.replace("'s'", "'earlier'"), f"RESTORE CLUSTER FROM 'file://{WORK}/backup'")
    equal(restored.sql(f"SELECT id, ({SLOTS}) FROM saved"), [(1, 0)])
    restored.kill()


def test_cluster(_):
    cluster = Cluster(3, *SMALL)
    leader = cluster.leader()
    one, two = (node for node in cluster.nodes if node is not leader)
    check_creation_waits(one, two)
    one.sql("CREATE TABLE wide (id int PRIMARY KEY, v text) WITH (sharding = 'hash')", CREATE)
    check_large_transaction(one, two)
    # Only this node discards the consumed changes. A scrub compares its rows with those of the others.
    two.sql("VACUUM FULL", "SELECT aerolith.scrub()")

    holder = leader.connect().cursor()
    holder.execute("SELECT pg_create_logical_replication_slot('temporary', 'test_decoding', true)")
    two.fails("55006", "SELECT pg_drop_replication_slot('temporary')")
    one.sql("BEGIN; INSERT INTO known VALUES (3); PREPARE TRANSACTION 'p'")
    leader.sql("INSERT INTO known VALUES (1)")
    leader.kill()
    one.wait_for("SELECT count(*) FROM aerolith.node_metrics WHERE label = 'slot temporary'", 0)
    two.sql("INSERT INTO known VALUES (2)", "COMMIT PREPARED 'p'")
    leader.start()
    equal(inserted(leader), [1, 2, 3])
    equal(changes(one), [])
    one.sql("DROP TABLE wide", "CREATE TABLE wide (id int PRIMARY KEY, v text) WITH (replicas = 1)")
    check_large_transaction(one, two)


SMALL = "--write-memory", "1MB"  # so that a transaction of a few megabytes spills and commits through files
run_tests(Node(*SMALL, "--no-history"))

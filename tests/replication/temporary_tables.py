"""Tests that the rows of temporary tables stay on their node; see docs/internals/temporary-tables.md.

The tests kill no node, and share the cluster of group_remote_rows_test.py.
"""
from servers import Postgres, equal

# One query string per line.
WORKLOAD = """
CREATE TEMP TABLE t (id serial PRIMARY KEY, u int UNIQUE, tags int[], body text); CREATE INDEX ON t USING gin (tags)
INSERT INTO t (u, tags) SELECT g, ARRAY[g % 7] FROM generate_series(1, 3000) g
UPDATE t SET u = -u WHERE id < 10
UPDATE t SET u = -u WHERE id < 5
INSERT INTO t (id, u) VALUES (-1, 1)
BEGIN; DELETE FROM t WHERE id > 100; SAVEPOINT a; DELETE FROM t; ROLLBACK TO a; INSERT INTO lasting TABLE t; COMMIT
BEGIN; DELETE FROM t; ROLLBACK
UPDATE t SET body = (SELECT string_agg(md5(g::text), '') FROM generate_series(1, 2000) g) WHERE id = 3
INSERT INTO t (id) VALUES (1), (-5) ON CONFLICT (id) DO UPDATE SET u = NULL
DELETE FROM t WHERE id = 50; INSERT INTO lasting (id) VALUES (1)
BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE t SET u = u + 1000 WHERE id = 7; DELETE FROM lasting WHERE id = 7; COMMIT
BEGIN READ ONLY; DELETE FROM t WHERE id = 8; COMMIT
CREATE TEMP TABLE child (id int REFERENCES t ON DELETE CASCADE); INSERT INTO child SELECT id FROM t
DELETE FROM t WHERE id BETWEEN 20 AND 30
ALTER TABLE t ALTER u TYPE bigint
CLUSTER t USING t_u_key
REINDEX TABLE t
VACUUM ANALYZE t
CREATE TEMP TABLE copy (LIKE t INCLUDING ALL) ON COMMIT DELETE ROWS; INSERT INTO copy TABLE t
DELETE FROM t WHERE id IN (SELECT id + 90 FROM t) OR id IN (SELECT id FROM copy)
CREATE TEMP TABLE brief ON COMMIT DROP AS TABLE t; UPDATE lasting l SET u = 0 FROM brief WHERE brief.id = l.id + 40
TRUNCATE t, child; INSERT INTO t (id) VALUES (1)
""".strip().splitlines()
STATE = """SELECT (SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM t), (SELECT count(*) FROM t WHERE tags @> '{3}'),
                  (SELECT sum(l.u) FROM lasting l JOIN t USING (id)), (SELECT count(*) FROM lasting)"""


def states_of_workload(database, *settings):
    cursor, states = database.connect().cursor(), []
    cursor.execute("; ".join(["CREATE TABLE lasting (id int PRIMARY KEY, u int, tags int[], body text)", *settings]))
    for line in WORKLOAD:
        try:
            cursor.execute(line)
        except cursor.connection.IntegrityError as error:
            states.append(error.pgcode)
        cursor.execute(STATE)
        states.append((line, cursor.fetchone()))
    cursor.execute("DROP TABLE lasting")
    cursor.connection.close()
    return states


def check_temporary_tables(*nodes):
    postgres = Postgres()
    expected = states_of_workload(postgres)
    postgres.kill()
    for node in nodes:
        for settings in [], ["SET aerolith.distributed_setup_cost = 0", "SET enable_seqscan = off"]:
            for ours, theirs in zip(states_of_workload(node, *settings), expected, strict=True):
                equal(ours, theirs)


def test_temporary_tables_behave_as_in_postgresql(cluster, member, outsider):
    check_temporary_tables(member, outsider)


def test_temporary_rows_reach_no_other_node(cluster, member, outsider):
    sent = f"""SELECT sum(value) FROM aerolith.node_metrics
               WHERE name = 'peer_bytes_sent' AND node = {cluster.nodes.index(outsider) + 1}"""
    cursor = outsider.connect().cursor()
    cursor.execute("CREATE TEMP TABLE noise (id int PRIMARY KEY, hash text UNIQUE)")
    before = outsider.value(sent)
    cursor.execute("INSERT INTO noise SELECT g, md5(g::text) FROM generate_series(1, 100000) g")
    cursor.execute("SELECT count(DISTINCT hash) FROM noise")
    equal(cursor.fetchone(), (100_000,))
    assert outsider.value(sent) - before < 1e6  # the rows and index entries have 10 MB
    outsider.sql("SELECT aerolith.scrub()")
    equal(outsider.value("SELECT count(*) FROM aerolith.digests WHERE NOT agrees"), 0)
    cursor.execute("SELECT count(*) FROM noise")
    equal(cursor.fetchone(), (100_000,))
    cursor.connection.close()


def test_no_session_changes_the_temporary_table_of_another(cluster, member, outsider):
    cursor = outsider.connect().cursor()
    cursor.execute("""CREATE TABLE parent (n int); CREATE DOMAIN pin AS int;
        CREATE TEMP TABLE child (p pin PRIMARY KEY) INHERITS (parent); INSERT INTO child VALUES (NULL, 42);
        SELECT pg_my_temp_schema()::regnamespace || '.child'""")
    child, = cursor.fetchone()
    for statement in ("ALTER TABLE parent ALTER n SET NOT NULL", "ALTER TABLE parent ALTER n TYPE text",
                      f"ALTER TABLE {child} ADD CHECK (n > 0)", f"CREATE INDEX ON {child} (n)", f"TRUNCATE {child}",
                      f"REINDEX TABLE {child}", "ALTER DOMAIN pin ADD CHECK (VALUE <> 42)"):
        for node in member, outsider:
            node.fails("0A000", statement)
    member.fails("42P16", f"CREATE TEMP TABLE other (p pin REFERENCES {child})")
    member.fails("42809", f"CREATE TEMP TABLE other () INHERITS ({child})")
    member.sql("TRUNCATE parent", "REINDEX SCHEMA public")
    cursor.execute("TABLE parent")
    equal(cursor.fetchall(), [(None,)])
    member.sql("DROP TABLE parent CASCADE")
    cursor.connection.close()

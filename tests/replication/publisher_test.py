"""Consumes changes through the SQL functions, psycopg2, pg_recvlogical and a PostgreSQL subscriber."""

import contextlib

import psycopg2
from psycopg2.extras import LogicalReplicationConnection

from servers import PG_BIN, Cluster, Database, Node, Postgres, equal, run, run_tests, wait_until


def replication(database):
    """Returns the same database, reached through replication connections."""
    result = Database(database.ports)
    result.conninfo = database.conninfo + " replication=database"
    return result


def with_slot(node, name):
    """Returns a new database with a table t and a test_decoding slot, both named `name`."""
    database = node.create_database(name)
    database.sql("CREATE TABLE t (id int PRIMARY KEY)", f"SELECT pg_create_logical_replication_slot('{name}', 'test_decoding')")
    return database


def inserted(*ids):
    return ["BEGIN", *(f"table public.t: INSERT: id[integer]:{id}" for id in ids), "COMMIT"]


def changes(database, slot, how="get", limits="NULL, NULL"):
    query = f"SELECT data FROM pg_logical_slot_{how}_changes('{slot}', {limits}, 'include-xids', '0', 'skip-empty-xacts', '1')"
    return [data for data, in database.sql("SET work_mem = 64", query)]


@contextlib.contextmanager
def stream(database, slot, start=0, **options):
    with contextlib.closing(psycopg2.connect(database.conninfo, LogicalReplicationConnection, **options)) as connection:
        cursor = connection.cursor()
        cursor.start_replication(slot, start_lsn=start, decode=True, options={"include-xids": "0", "skip-empty-xacts": "1"})
        yield cursor


def receive(cursor, *ids):
    """Checks that the next transaction inserts `ids`, and returns its end position."""
    messages = [wait_until(cursor.read_message) for _ in inserted(*ids)]
    equal([message.payload for message in messages], inserted(*ids))
    return messages[-1].data_start


def test_slot_functions(node, _):
    db = with_slot(node, "f")
    middle = db.value("INSERT INTO t VALUES (1), (2)", "INSERT INTO t VALUES (3)", "SELECT pg_current_wal_lsn()")
    db.sql("INSERT INTO t SELECT generate_series(4, 5000)")
    equal(changes(db, "f", "peek", f"'{middle}', NULL"), inserted(1, 2) + inserted(3))
    equal(changes(db, "f", "get", "NULL, 1"), inserted(1, 2))
    equal(db.value("SELECT (pg_copy_logical_replication_slot('f', 'g')).slot_name"), "g")
    equal(db.sql(f"SELECT * FROM pg_replication_slot_advance('f', '{middle}')"), [("f", middle)])
    equal(changes(db, "f"), inserted(*range(4, 5001)))
    equal(changes(db, "f"), [])
    equal(changes(db, "g", "peek", "NULL, 2"), inserted(3))
    equal(len(db.sql("SELECT pg_logical_slot_get_changes('g', NULL, 1)")), 3)
    db.fails("55000", "SELECT pg_replication_slot_advance('f', '0/1')")
    node.fails("55000", "SELECT pg_logical_slot_get_changes('f', NULL, NULL)")
    db.fails("0A000", "SELECT pg_logical_slot_get_changes('f', NULL, NULL, 'force-binary', 'on')")
    db.fails("0A000", "SELECT pg_logical_slot_get_changes('f', NULL, NULL, 'odd')")
    db.fails("0A000", "SELECT pg_create_logical_replication_slot('h', 'pgoutput', twophase => true)")
    db.fails("0A000", "SELECT pg_create_physical_replication_slot('h')")
    db.fails("58P01", "SELECT pg_create_logical_replication_slot('h', 'other')")
    db.fails("25001", "DELETE FROM t; SELECT pg_create_logical_replication_slot('h', 'pgoutput')")
    db.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = 'f'")
    db.fails("42704", "SELECT pg_drop_replication_slot('g')")


def test_privileges(node, _):
    with_slot(node, "p").sql("CREATE USER plain PASSWORD 'x'; CREATE USER reader REPLICATION PASSWORD 'x'")
    plain, reader = node.database("p", "plain"), node.database("p", "reader")
    for db in (plain, reader):
        db.conninfo += " host=127.0.0.1 password=x"
    assert "replication role to start walsender" in replication(plain).fails(None)
    for call in ["create_logical_replication_slot('x', 'pgoutput')", "copy_logical_replication_slot('p', 'x')",
                 "drop_replication_slot('p')", "replication_slot_advance('p', '1/1')",
                 "logical_slot_peek_changes('p', NULL, NULL)"]:
        plain.fails("42501", "SELECT pg_" + call)
    replication(reader).fails("42501", "TABLE t")
    with stream(reader, "p"):
        equal(plain.sql("SELECT usename, state, client_port FROM pg_stat_replication WHERE usename = 'reader'")[0],
              ("reader", None, None))
    replication(reader).sql("DROP_REPLICATION_SLOT p WAIT")


def test_commands(node, _):
    db = replication(node)
    equal(db.sql("SHOW wal_level", " IDENTIFY_SYSTEM ;")[0][1::2], (1, "postgres"))
    for command in ["identify_system", "IDENTIFY_SYSTEM x", 'DROP_REPLICATION_SLOT "a', "START_REPLICATION SLOT a LOGICAL 0",
                    "CREATE_REPLICATION_SLOT a LOGICAL pgoutput USE_SNAPSHOT EXPORT_SNAPSHOT"]:
        db.fails("42601", command)
    for command in ["BASE_BACKUP", "START_REPLICATION 0/0", "CREATE_REPLICATION_SLOT a PHYSICAL",
                    "CREATE_REPLICATION_SLOT a LOGICAL pgoutput (TWO_PHASE)"]:
        db.fails("0A000", command)
    db.fails("25000", "BEGIN", "CREATE_REPLICATION_SLOT a LOGICAL pgoutput (SNAPSHOT 'use')")
    equal(db.value("CREATE_REPLICATION_SLOT A TEMPORARY LOGICAL pgoutput (FAILOVER)", "ALTER_REPLICATION_SLOT a (FAILOVER)",
                   "SELECT temporary FROM pg_replication_slots WHERE slot_name = 'a'"), True)
    node.wait_for("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'a'", 0)
    assert "physical replication" in run(PG_BIN / "psql", node.conninfo + " replication=1", status=2)
    assert "extended query protocol not supported" in run(PG_BIN / "psql", db.conninfo, input=r"SELECT 1 \gdesc")


def test_slots_and_senders_are_shared(node, _):
    node.sql("CREATE USER greedy REPLICATION PASSWORD 'x'; CREATE USER modest REPLICATION PASSWORD 'x'")
    greedy, modest = node.database("postgres", "greedy"), node.database("postgres", "modest")
    for db in (greedy, modest):
        db.conninfo += " host=127.0.0.1 password=x"
    node.wait_for("SELECT count(*) FROM pg_stat_replication", 0)
    slots = node.value("SELECT count(*) FROM pg_replication_slots WHERE plugin <> 'aerolith'") + 4
    node.sql(f"ALTER SYSTEM SET max_replication_slots = {slots}", "ALTER SYSTEM SET max_wal_senders = 4",
             "SELECT pg_reload_conf()")
    create = "SELECT pg_create_logical_replication_slot('{}', 'test_decoding')".format
    greedy.sql(*(create(f"shared{n}") for n in range(3)))
    for statement in create("shared3"), "SELECT pg_copy_logical_replication_slot('shared0', 'shared3')":
        assert "too many replication slots" in greedy.fails("53400", statement)
    modest.sql(create("shared3"), *(f"SELECT pg_drop_replication_slot('shared{n}')" for n in range(4)))
    senders = [replication(greedy).connect() for _ in range(3)]
    assert "too many replication connections" in replication(greedy).fails(None)
    node.wait_for("SELECT count(*) FROM pg_stat_replication", 3)
    replication(modest).sql("IDENTIFY_SYSTEM")
    for sender in senders:
        sender.close()
    node.sql("ALTER SYSTEM RESET max_replication_slots", "ALTER SYSTEM RESET max_wal_senders", "SELECT pg_reload_conf()")


def test_max_wal_senders(node, _):
    node.sql("ALTER SYSTEM SET max_wal_senders = 0", "SELECT pg_reload_conf()")
    assert "exceeds max_wal_senders" in replication(node).fails(None)
    node.sql("ALTER SYSTEM RESET max_wal_senders", "SELECT pg_reload_conf()")
    replication(node).sql("SET log_replication_commands = on", "IDENTIFY_SYSTEM")
    wait_until(lambda: "received replication command: IDENTIFY_SYSTEM" in node.log.read_text())


def test_origins(node, _):
    db = with_slot(node, "o")
    origin = db.value("CREATE PUBLICATION p FOR TABLE t", "SELECT pg_replication_origin_create('far')")
    for plugin in ("pgoutput", "wal2json"):
        db.sql(f"SELECT pg_create_logical_replication_slot('{plugin}', '{plugin}')")
    db.sql("SELECT pg_replication_origin_session_setup('far')",
           "SELECT pg_replication_origin_xact_setup('0/7', '2020-01-01 Z'); INSERT INTO t VALUES (1)")

    def output(slot, options):
        query = f"SELECT data FROM pg_logical_slot_peek_binary_changes('{slot}', NULL, NULL, VARIADIC '{{{options}}}')"
        return b"".join(data for data, in db.sql("SET timezone = UTC", query))

    assert b"O\0\0\0\0\0\0\0\7far\0" in output("pgoutput", "proto_version,4,publication_names,p")
    equal(output("pgoutput", "proto_version,4,publication_names,p,origin,none"), b"")
    assert b'00:00:00+00","origin":%d' % origin in output("wal2json", "include-timestamp,1,include-origin,1")
    assert b"insert" not in output("wal2json", f"filter-origins,{origin}")
    assert b"INSERT" not in output("o", "only-local,1")
    db.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = 'o'")


def check_exported_snapshot(exporter, importer):
    exporter.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
    with contextlib.closing(replication(exporter).connect()) as connection:
        cursor = connection.cursor()
        cursor.execute("CREATE_REPLICATION_SLOT e LOGICAL test_decoding")
        begin = f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '{cursor.fetchone()[2]}'"
        importer.sql("INSERT INTO t VALUES (2)", "VACUUM t")
        equal(importer.sql(begin, "TABLE t"), [(1,)])
        equal(changes(importer, "e"), inserted(2))
        cursor.execute("DROP_REPLICATION_SLOT e")
        importer.fails("22023", begin)


def test_exported_snapshot(node, _):
    db = node.create_database("e")
    check_exported_snapshot(db, db)


def test_confirmation_and_redelivery(node, _):
    db = with_slot(node, "c")
    with stream(db, "c", application_name="c") as cursor:
        db.sql("INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)")
        first, second, _ = (receive(cursor, id) for id in (1, 2, 3))
        db.wait_for("SELECT r.state, backend_type, slot_name FROM pg_stat_replication r JOIN pg_stat_activity USING (pid) "
                    "JOIN pg_replication_slots ON active_pid = pid WHERE r.application_name = 'c'", [("streaming", "walsender", "c")])
        db.fails("55006", "SELECT pg_drop_replication_slot('c')")
        cursor.send_feedback(flush_lsn=first + 1, force=True)
        db.wait_for("SELECT flush_lsn - '0/0' FROM pg_stat_replication WHERE application_name = 'c'", first + 1)
    for start, expected in [(0, 2), (second, 3)]:
        db.wait_for("SELECT NOT active FROM pg_replication_slots WHERE slot_name = 'c'")
        with stream(db, "c", start) as cursor:
            receive(cursor, expected)


def test_silent_client_times_out(node, _):
    db = with_slot(node, "s")
    for change in ["SELECT", "SELECT pg_logical_emit_message(true, '', repeat('fills the socket', 500000))"]:
        db.sql(change)
        with stream(db, "s", options="-c wal_sender_timeout=100"):
            db.wait_for("SELECT NOT active FROM pg_replication_slots WHERE slot_name = 's'")
    db.sql("SELECT pg_drop_replication_slot('s')")


def test_pg_recvlogical(node, _):
    db = node.create_database("r")
    db.sql("CREATE TABLE t (id int)")
    program = [PG_BIN / "pg_recvlogical", "--no-loop", "--slot=r", "-d", db.conninfo]
    run(*program, "--create-slot")
    for id in (1, 2):
        end = db.value(f"INSERT INTO t VALUES ({id})", "SELECT pg_current_wal_lsn()")
        output = run(*program, "--start", "-f-", "-oinclude-xids=0", "-oskip-empty-xacts", "--endpos", end)
        equal(output.splitlines(), inserted(id))
        db.wait_for("SELECT NOT active FROM pg_replication_slots WHERE slot_name = 'r'")
    run(*program, "--drop-slot")


def test_postgresql_subscriber(node, postgres):
    source, target = node.create_database("shop"), postgres.create_database("shop")
    for db in (source, target):
        db.sql("CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE a (id int PRIMARY KEY, m mood, secret text);"
               "CREATE TABLE b (id int PRIMARY KEY, j jsonb) PARTITION BY LIST (id); CREATE TABLE b1 PARTITION OF b DEFAULT")
    source.sql("INSERT INTO a SELECT generate_series(1, 9), 'sad', 'x'",
               "INSERT INTO b SELECT 1, jsonb_agg(md5(g::text)) FROM generate_series(1, 5000) g",
               "CREATE PUBLICATION p FOR TABLE a (id, m) WHERE (id > 5), b WITH (publish_via_partition_root)")
    target.sql(f"CREATE SUBSCRIPTION shop CONNECTION '{source.conninfo}' PUBLICATION p WITH (binary)",
               "ALTER TYPE mood ADD VALUE 'ok'")
    target.wait_for("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")
    for change in ["ALTER TYPE mood ADD VALUE 'ok'", "UPDATE a SET id = id * 10, m = 'ok' WHERE id % 2 = 0; UPDATE b SET id = 2",
                   "UPDATE a SET id = 0 WHERE id = 7; DELETE FROM a WHERE id = 9; TRUNCATE b"]:
        source.sql(change)
        target.wait_for("TABLE a ORDER BY id", source.sql("SELECT id, m, NULL FROM a WHERE id > 5 ORDER BY id"))
        target.wait_for("TABLE b", source.sql("TABLE b"))
    target.sql("DROP SUBSCRIPTION shop")
    source.wait_for("SELECT count(*) FROM pg_replication_slots WHERE database = 'shop'", 0)


def test_subscriber_continues_after_failover(_, postgres):
    cluster = Cluster(3)
    first, second, third = cluster.nodes
    check_exported_snapshot(second, third)
    cluster.sql("CREATE PUBLICATION p FOR TABLE t")
    # Without a key, the subscriber would show a transaction that it receives twice.
    postgres.sql("CREATE TABLE t (id int)", f"CREATE SUBSCRIPTION moving CONNECTION '{cluster.conninfo}' PUBLICATION p")
    postgres.wait_for("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")
    third.wait_for("SELECT state FROM pg_stat_replication WHERE application_name = 'moving'", "streaming")
    third.sql(*(f"INSERT INTO t VALUES ({id})" for id in range(3, 20)))
    first.kill()
    third.wait_for("INSERT INTO t VALUES (20) ON CONFLICT DO NOTHING; SELECT true")
    postgres.wait_for("TABLE t ORDER BY id", [(id,) for id in range(1, 21)])


run_tests(Node(), Postgres())

"""Tests `aerolith migrate` from PostgreSQL."""

import contextlib
import os
import re
import signal
import subprocess
from pathlib import Path

from background import BackgroundClient
from servers import BINARY, HANG_TIMEOUT, PG_BIN, Node, Postgres, equal, run, run_tests, spawn

os.environ["PATH"] = f"{PG_BIN}:{os.environ['PATH']}"


class Migration:
    """A new source database, and the target database of the same name."""

    def __init__(self, postgres, node, name, *statements):
        self.postgres, self.name = postgres, name
        self.source, self.target = postgres.create_database(name), node.database(name)
        self.source.sql(*statements)
        self.url = self.source.conninfo

    def command(self, *options):
        return BINARY, "migrate", "--from", self.url, "--to", self.target.conninfo, "--timeout", HANG_TIMEOUT, *options

    def run(self, *options, status=0):
        output = run(*self.command(*options), status=status)
        assert "hunter2" not in output and "SCRAM" not in output, output
        return output

    def spawn(self, *options):
        return spawn(*self.command(*options), stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def is_source_open(self):
        return self.postgres.value(f"SELECT datallowconn FROM pg_database WHERE datname = '{self.name}'")

    def check_cleaned_up(self):
        self.postgres.wait_for("SELECT slot_name FROM pg_replication_slots", [])
        equal(self.target.sql("SELECT count(*), to_regnamespace('aerolith_migration') FROM pg_subscription"), [(0, None)])


def contains(output, *phrases):
    for phrase in phrases:
        assert phrase in output, f"{phrase!r} is not in:\n{output}"


def read_until(process, phrase):
    output = ""
    while phrase not in output and (line := process.stdout.readline()):
        output += line
    contains(output, phrase)


def test_report_precedes_changes(postgres, node):
    migration = Migration(postgres, node, "report", """
        CREATE ROLE reporter; CREATE EXTENSION seg; CREATE TABLE ranges (s seg PRIMARY KEY);
        CREATE TABLE log AS SELECT 1 AS n; CREATE UNLOGGED TABLE cache (n int PRIMARY KEY);
        CREATE MATERIALIZED VIEW summary AS TABLE log; SELECT lo_create(0)""")
    names = "SELECT datname FROM pg_database UNION SELECT rolname FROM pg_roles ORDER BY 1"
    before = node.sql(names)
    contains(migration.run("--max-cutover-size=1kB", status=1), "unsupported: EXTENSION seg", "problem: TABLE public.ranges",
             "public.log has no replica identity", "public.cache is unlogged", "large objects", "view public.summary",
             "raise --max-cutover-size")
    migration.source.sql("DROP TABLE ranges")
    contains(migration.run("--check", "--skip-unsupported"), "skipped: EXTENSION seg")
    equal(node.sql(names), before)
    equal(migration.source.sql("SELECT FROM pg_publication UNION ALL SELECT FROM pg_replication_slots"), [])
    node.create_database("report")
    migration.run("--all-steps", "--skip-unsupported")
    equal(migration.target.sql("TABLE summary"), [(1,)])
    migration.check_cleaned_up()


def test_steps_out_of_order_leave_source_open(postgres, node):
    migration = Migration(postgres, node, "ordered", "CREATE TABLE t (id int PRIMARY KEY)")
    target, wrong = migration.target, node.database("wrong")

    def check_rejected(*phrases):
        for action in "--cutover", "--verify", "--abort", "--accept-schema":
            contains(migration.run(action, status=1), *phrases)

    check_rejected('no migration into database "ordered"', "without an action")
    migration.run()
    migration.target = wrong
    check_rejected('no migration into database "wrong"', "migrations to other targets")
    assert migration.is_source_open()
    equal(node.sql("SELECT FROM pg_database WHERE datname = 'wrong'"), [])
    migration.target = target
    migration.run("--cutover")
    check_rejected("A completed cutover leaves the source closed")
    migration.check_cleaned_up()


def test_cutover_leaves_one_writable_database(postgres, node):
    migration = Migration(postgres, node, "twice", "CREATE TABLE t (id int PRIMARY KEY)")
    target, rehearsal = migration.target, node.database("rehearsal")
    migration.target = migration.source
    contains(migration.run("--all-steps", status=1), "already has tables")
    for migration.target in target, rehearsal:
        migration.run()
    contains(migration.run("--cutover", status=1), "migration to another target")
    assert migration.is_source_open()
    migration.run("--abort")

    # The state after a cutover was killed before its cleanup, and the operator has reopened the source.
    migration.target = target
    target.sql("UPDATE aerolith_migration.state SET phase = 'switched'")
    contains(migration.run("--cutover", status=1), "reopened after the cutover")
    postgres.sql("ALTER DATABASE twice ALLOW_CONNECTIONS false")
    for action in "abort", "verify":
        contains(migration.run(f"--{action}", status=1), f"cannot {action} the migration after its cutover")
    migration.run("--cutover")
    migration.check_cleaned_up()


def cut_over_with_kills(migration):
    """Kills the command whenever it announces a step for the first time, and runs it again."""
    seen = set()
    while True:
        with migration.spawn("--all-steps") as process:
            output = ""
            for line in process.stdout:
                output += line
                if line[0].isupper() and line[:14] not in seen:
                    seen.add(line[:14])
                    process.kill()
        if "migration is complete" in output or "A completed cutover" in output:
            return
        assert process.returncode == -signal.SIGKILL, output


def test_interrupted_cutover_loses_no_write(postgres, node):
    migration = Migration(postgres, node, "shop", Path(__file__).with_name("migrate_source.sql").read_text("utf-8"))
    source, target = migration.source, migration.target
    acknowledged = set()

    def write():
        acknowledged.add(source.value("SET synchronous_commit = off", """
            UPDATE deferred SET id = id + 1; UPDATE old_orders SET id = id - 1; UPDATE parts SET id = id + 1;
            INSERT INTO orders DEFAULT VALUES RETURNING id"""))

    with BackgroundClient(write, lambda error: error.pgcode in (None, "57P01")) as writer:
        writer.await_success()
        cut_over_with_kills(migration)
    assert not migration.is_source_open()
    migration.check_cleaned_up()
    equal(acknowledged - set(target.value("SELECT array_agg(id) FROM orders")), set())

    postgres.sql("ALTER DATABASE shop ALLOW_CONNECTIONS true")
    tables = ['"Odd; ""one"""."Types"', *"orders audit parts deferred cache no_columns days count_of_days".split()]
    for query in [
        *(f"SELECT t::text FROM {table} t ORDER BY 1" for table in tables),
        "SELECT nextval(oid) FROM pg_class WHERE relkind = 'S' ORDER BY relname",
        "SELECT ispopulated FROM pg_matviews ORDER BY matviewname",
        "SELECT oid, lomowner::regrole, lomacl, md5(lo_get(oid)) FROM pg_largeobject_metadata ORDER BY 1",
        "SELECT rolpassword, rolconnlimit, rolvaliduntil, pg_has_role(oid, 'staff', 'USAGE') FROM pg_authid WHERE rolname ~ '^App'",
        "SELECT setrole::regrole, unnest(setconfig) FROM pg_db_role_setting ORDER BY 2",
        "SELECT datdba::regrole, unnest(datacl)::text FROM pg_database WHERE datname = 'shop' ORDER BY 2",
    ]:
        equal(target.sql(query), source.sql(query))


def test_changes_and_differences_are_noticed(postgres, node):
    migration = Migration(postgres, node, "changing", "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (1)")
    source, target = migration.source, migration.target
    contains(migration.run(), "100%  1 of 1 tables")
    source.sql("VACUUM FULL ANALYZE t", "REINDEX TABLE CONCURRENTLY t")
    target.sql("UPDATE t SET v = ''")
    with contextlib.closing(source.connect()) as session:
        session.cursor().execute("CREATE TEMPORARY TABLE scratch (id serial PRIMARY KEY, v text CHECK (v > ''))")
        contains(migration.run("--cutover", status=1), "table public.t differs")
    target.sql("UPDATE t SET v = NULL")

    change = "ALTER TABLE t ADD w int; CREATE TABLE added (id int PRIMARY KEY)"
    source.sql(change, "INSERT INTO added VALUES (1)")
    contains(migration.run("--cutover", status=1), "altered: table public.t", "created: table public.added")
    contains(migration.run("--accept-schema", status=1), '"public.added" does not exist')
    target.sql(change)
    contains(migration.run("--accept-schema", "--verify"), "2 of 2 streamed tables are equal")

    source.sql("ALTER TABLE t ALTER v TYPE text USING 'converted'", "TRUNCATE added")
    output = migration.run("--cutover", "--skip-verify", status=1)
    # Some releases of PostgreSQL keep a version in the column's options, so that the table counts as altered.
    assert re.search("(rewritten|altered): table public.t", output) and "public.added" not in output, output

    migration.run("--abort")
    migration.check_cleaned_up()
    equal(source.sql("TABLE pg_publication"), [])
    contains(migration.run(status=1), "already has tables")


def test_failed_cutover_reopens_source(postgres, node):
    migration = Migration(postgres, node, "failing", "CREATE TABLE log (n int PRIMARY KEY)")
    migration.run()
    for side in migration.source, migration.target:
        side.sql("ALTER TABLE log DROP CONSTRAINT log_pkey")
    migration.run("--accept-schema")
    migration.source.sql("DELETE FROM log")
    migration.source.sql("BEGIN; INSERT INTO log VALUES (1); PREPARE TRANSACTION 'late'")
    contains(migration.run("--cutover", status=1), "prepared transaction 'late'")
    migration.source.sql("COMMIT PREPARED 'late'")
    for how in signal.SIGINT, signal.SIGKILL:
        with contextlib.closing(migration.target.connect()) as blocker:
            blocker.cursor().execute("BEGIN; LOCK log")
            with migration.spawn("--cutover") as process:
                read_until(process, "Copying sequences")
                process.send_signal(how)
        equal(process.returncode, 1 if how == signal.SIGINT else -how)
        equal(migration.is_source_open(), how == signal.SIGINT)
    node.kill()
    node.start()
    migration.run("--abort")
    assert migration.is_source_open()
    migration.check_cleaned_up()


def test_password_of_ordinary_role_stays_hidden(postgres, node):
    migration = Migration(postgres, node, "secret", r"""
        CREATE ROLE mover LOGIN REPLICATION PASSWORD 'hunter2 ''\@' IN ROLE pg_signal_backend;
        ALTER DATABASE secret OWNER TO mover; SET ROLE mover;
        CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)""")
    (postgres.data / "pg_hba.conf").write_text("local all all trust\nhost all all 127.0.0.1/32 scram-sha-256\n")
    postgres.stop()
    postgres.start()
    for password in "hunter2", "hunter2%zz", "a@hunter2", "hunter2/a":
        migration.url = f"postgresql://mover:{password}@127.0.0.1:{postgres.port}/secret"
        migration.run(status=1)
    migration.url = f"postgresql://mover:hunter2%20'%5C%40@127.0.0.1:{postgres.port}/secret"
    with migration.spawn("--follow") as process:
        read_until(process, "Following changes")
        arguments = Path(f"/proc/{process.pid}/cmdline").read_text()
        process.kill()
    assert "hunter2" not in arguments + node.log.read_text()
    migration.run("--cutover")
    equal(migration.target.sql("TABLE t"), [(1,)])
    migration.check_cleaned_up()


run_tests(Postgres(), Node())

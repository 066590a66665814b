"""Tests that the catalog is a bounded cache, and that a role cannot fill the memory with definitions.

AEROLITH_CATALOG_ATTACKS=all, or a list of names, instead runs the attacks of catalog_attacks.py on
AEROLITH_CATALOG_NODES nodes with 512 MB.
"""

import contextlib
import os
import re
import shutil
import sys
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from catalog_attacks import ATTACKS, MB, loop, run, text
from servers import Cluster, Node, equal, run_tests, wait_until

CHOSEN = os.environ.get("AEROLITH_CATALOG_ATTACKS", "").split()
NODES = int(os.environ.get("AEROLITH_CATALOG_NODES", 1))
BUDGET = 8 * MB
SETUP = ["CREATE ROLE app LOGIN CREATEDB", "CREATE ROLE other LOGIN", "CREATE SCHEMA AUTHORIZATION app",
         "CREATE SCHEMA AUTHORIZATION other", "CREATE TABLE granted (k int)", "GRANT ALL ON granted TO app"]


def set_up(nodes):
    for each in nodes:
        (each.data / "pg_hba.conf").write_text("local all all trust\n")
        each.sql("SELECT pg_reload_conf()")
    nodes[0].sql(*SETUP)


def commented(name, size=MB // 2):
    return run(f"CREATE TABLE {name} (); COMMENT ON TABLE {name} IS %L", text(size))


def execute(connection, statement):
    cursor = connection.cursor()
    cursor.execute(statement)
    return cursor.fetchone()[0] if cursor.description and cursor.rowcount else None


def fill(database, statement_of):
    """Runs statement_of(0), statement_of(1)... until one is refused, and returns the number of those that succeeded."""
    with contextlib.closing(database.connect()) as connection:
        for count in range(100):
            try:
                execute(connection, statement_of(count))
            except psycopg2.Error as error:
                assert error.pgcode == "53200" and "max_catalog_size" in error.diag.message_hint, error
                return count
    raise AssertionError("the role was never refused")


def area(name):
    return node.value(f"SELECT bytes FROM aerolith.memory WHERE area = '{name}'")


def metric(name):
    return node.value(f"SELECT value FROM aerolith.node_metrics WHERE name = '{name}'")


def clean_up():
    node.sql("DROP SCHEMA app, other CASCADE", *SETUP[2:4])


def test_a_role_is_refused_and_others_are_not():
    app.sql("CREATE TABLE kept (k int, v text)")
    equal(fill(app, lambda number: commented(f"t{number}")), 10)
    node.kill()
    node.start()
    app.fails("53200", commented("more"))
    equal(app.sql("SELECT role, bytes BETWEEN 5000000 AND limit_bytes FROM aerolith.catalog_memory"), [("app", True)])
    # The other role's objects put the first one above its limit. It can still do what takes no more memory.
    equal(fill(other, lambda number: commented(f"t{number}")), 3)
    app.fails("53200", "CREATE TABLE small ()")
    app.sql("TRUNCATE kept", "ANALYZE kept", "REVOKE ALL ON kept FROM other", "ALTER TABLE kept DROP v",
            "ALTER TABLE kept RENAME TO a_longer_name", "COMMENT ON TABLE t0 IS NULL",
            "BEGIN", "DROP TABLE t1, t2, t3", commented("more"), "COMMIT")
    node.sql(commented("app.of_a_superuser"))
    node.fails("53200", "SET ROLE app", *(commented(f"u{number}") for number in range(4)))
    clean_up()


def test_one_definition_has_a_limit():
    app.fails("54000", commented("t", MB))
    app.fails("54000", run("ALTER ROLE app SET application_name = %L", text(MB)))
    app.fails("54000", run("CREATE TRIGGER t BEFORE UPDATE ON granted FOR EACH ROW "
                           "EXECUTE FUNCTION suppress_redundant_updates_trigger(%L)", text(MB)))


def test_copies_of_a_database_count():
    node.create_database("source").sql(commented("a"), commented("b"), commented("c"))
    node.sql("ALTER DATABASE source IS_TEMPLATE true")
    count = fill(app, lambda number: f"CREATE DATABASE copy{number} TEMPLATE source")
    equal(count, 3)
    app.sql(*(f"DROP DATABASE copy{number}" for number in range(count)), commented("t"))
    clean_up()


def test_concurrent_transactions_share_the_limit():
    with contextlib.closing(app.connect()) as first, contextlib.closing(app.connect()) as second:
        for connection, prefix in ((first, "a"), (second, "b")):
            for statement in ["BEGIN", *(commented(f"{prefix}{number}") for number in range(6))]:
                execute(connection, statement)
        execute(first, "COMMIT")
        try:
            execute(second, "COMMIT")
            raise AssertionError("both transactions committed")
        except psycopg2.errors.OutOfMemory:
            pass
    clean_up()


def test_idle_sessions_keep_no_old_versions():
    app.sql("CREATE TABLE t ()")
    with contextlib.ExitStack() as stack:
        sessions = [stack.enter_context(contextlib.closing(other.connect())) for _ in range(24)]
        for number, session in enumerate(sessions):
            app.sql(run("COMMENT ON TABLE t IS %L", f"{number} || {text(MB // 2)}"))
            execute(session, "BEGIN; SELECT 1" if number % 2 else "SELECT 1")
        assert area("catalog") < BUDGET + MB
        equal({execute(each, "SELECT left(description, 2) FROM pg_description WHERE length(description) > 9999")
               for each in sessions}, {"23"})
    clean_up()


def test_types_are_freed_but_not_while_they_are_used():
    labels = ", ".join(f"'label{number}'" for number in range(2000))
    holder = app.connect()
    with contextlib.closing(app.connect()) as reader, contextlib.closing(app.connect()) as writer:
        execute(writer, f"CREATE TYPE e AS ENUM ({labels})")
        oid = execute(reader, "SELECT 'e'::regtype::oid")
        execute(reader, "BEGIN; DECLARE c CURSOR FOR SELECT ('label' || i % 2000)::e FROM generate_series(1, 9000) i; FETCH c")
        # Together, these versions are larger than the budget.
        for number in range(40):
            execute(writer, f"ALTER TYPE e ADD VALUE 'more{number}'; SELECT 'label1'::e")
        # This pins the array type, but not its element type.
        array = execute(writer, "SELECT 'e[]'::regtype::oid")
        execute(holder, f"BEGIN; SELECT has_type_privilege({array}::oid, 'USAGE')")
        execute(writer, "DROP TYPE e")
        equal(execute(reader, "MOVE 8000 FROM c; FETCH c"), "label2")
        temporary = execute(writer, "CREATE TYPE pg_temp.e AS ENUM ('a'); SELECT 'e'::regtype::oid")
    node.wait_for(f"SELECT format_type({oid}, NULL) || format_type({temporary}, NULL)", "??????")
    with contextlib.closing(holder):
        equal(execute(holder, f"SELECT format_type({array}, NULL)"), "???")
    equal(metric("catalog_leaked_types"), 0)


def test_unused_catalogs_are_evicted_and_statistics_are_read_on_demand():
    for number in range(8):
        node.create_database(f"d{number}").sql(
            f"CREATE TYPE e AS ENUM ('v{number}', 'rare')", commented("large", 2 * MB + number),
            f"CREATE TABLE t AS SELECT 'v{number}'::e AS v, md5(i::text) FROM generate_series(1, 200) i", "ANALYZE t")
    node.kill()
    node.start()
    assert area("catalog") < BUDGET + 3 * MB and metric("catalog_evictions") > 0
    equal(area("planner statistics"), 0)
    for number in range(8):
        equal(node.database(f"d{number}").sql("SELECT most_common_vals::text, length(obj_description('large'::regclass)) "
                                              "FROM pg_stats WHERE attname = 'v'"), [(f"{{v{number}}}", 2 * MB + number)])
    assert area("catalog") < BUDGET + 3 * MB
    # Statistics are freed with their catalog, which only a session keeps from being evicted.
    assert node.database("d7").value("SELECT most_common_vals::text FROM pg_stats",
                                     "SELECT bytes FROM aerolith.memory WHERE area = 'planner statistics'") > 0


def test_large_statistics_are_shortened():
    app.sql("CREATE TABLE wide AS SELECT i, i || repeat('x', 900) AS v FROM generate_series(1, 1500) i",
            "SET default_statistics_target = 1500", "ANALYZE wide")
    equal(app.sql("SELECT attname, n_distinct, histogram_bounds IS NULL FROM pg_stats WHERE tablename = 'wide' ORDER BY 1"),
          [("i", -1, False), ("v", -1, True)])


class Attacker(contextlib.ExitStack):
    def __init__(self, nodes):
        super().__init__()
        self.nodes = nodes

    def connect(self, number=0, database="postgres"):
        connection = self.nodes[number % len(self.nodes)].database(database, "app").connect()
        self.callback(connection.close)
        return connection


def peak_of(server):
    return int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{server.process.pid}/status").read_text())[1]) >> 10


def withstand(name):
    """Runs an attack on new nodes, beside another role, which must get no error, also after a restart."""
    nodes = [Node("--memory-limit=512MB")] if NODES == 1 else Cluster(NODES, "--memory-limit=512MB").nodes
    set_up(nodes)

    def use_as_other():
        for each in nodes:
            each.database("postgres", "other").sql(
                "CREATE TABLE mine (k serial PRIMARY KEY)", "DROP TABLE mine",
                "SELECT length(string_agg(repeat(md5(i::text), 1000), '')) FROM generate_series(1, 1500) i")
        return [each.value("SELECT bytes >> 20 FROM aerolith.memory WHERE area = 'catalog'") for each in nodes]

    errors, count = [], 0
    with Attacker(nodes) as attacker:
        for count, (connection, statement) in enumerate(ATTACKS[name](attacker)):
            try:
                execute(connection, statement)
            except psycopg2.Error as error:
                assert error.pgcode in ("53200", "54000", "25P02") or connection.closed, error
                errors.append(error.pgcode)
                if len(errors) == 3:
                    break
        held = use_as_other()
    peaks = [peak_of(each) for each in nodes]
    for each in nodes:
        each.kill()
    for each in nodes:
        each.start(wait=False)
    for each in nodes:
        wait_until(each.answers)
    use_as_other()
    later = [peak_of(each) for each in nodes]
    print(f"  {name}: {count + 1} statements, errors {errors}, MB of catalog {held}, peak {peaks}, after a restart {later}",
          flush=True)
    assert max(peaks + later) <= 512
    for each in nodes:
        each.kill()
        shutil.rmtree(each.data)


if CHOSEN:
    for attack in ATTACKS if CHOSEN == ["all"] else CHOSEN:
        withstand(attack)
    sys.exit()
node = Node()
node.sql(f"ALTER SYSTEM SET aerolith.max_catalog_size = {BUDGET >> 10}")
set_up([node])
app, other = node.database("postgres", "app"), node.database("postgres", "other")
run_tests()

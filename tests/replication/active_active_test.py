"""Two AerolithDB servers that subscribe to each other."""

import contextlib
import itertools
import random
from concurrent.futures import ThreadPoolExecutor

import psycopg2
from proxy import Proxy
from servers import PG_BIN, Node, equal, run, run_tests

MARKS = itertools.count()
CONFLICTS = ("SELECT conflict, resolution, local_row->>'v', remote_row->>'v' FROM aerolith.replication_conflicts "
             "WHERE relation = '{}'::regclass ORDER BY id").format


def connect_sites():
    east, west = (Node("-c", "wal_sender_timeout=1s", "-c", "wal_receiver_timeout=1s") for _ in range(2))
    for site in east, west:
        site.proxy = Proxy(site.port)
        site.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = '200ms'", "SELECT pg_reload_conf()", """
            ALTER ROLE postgres PASSWORD 'sites';
            CREATE TABLE marks (id int, twice int GENERATED ALWAYS AS (id * 2) STORED);
            CREATE TABLE latest (gone int, id int PRIMARY KEY, v int) WITH (conflict_resolution = last_writer_wins);
            CREATE TABLE counter (id int PRIMARY KEY, v int)
                WITH (conflict_resolution = function, conflict_function = 'public.add_up');
            CREATE TABLE guarded (id int PRIMARY KEY, v int) WITH (conflict_resolution = stop);
            ALTER TABLE latest REPLICA IDENTITY FULL, DROP gone; ALTER TABLE counter REPLICA IDENTITY FULL;
            ALTER TABLE guarded REPLICA IDENTITY FULL;
            CREATE FUNCTION add_up(mine counter, theirs counter, base counter) RETURNS counter RETURN
                CASE WHEN mine.id = theirs.id THEN (mine.id, mine.v + theirs.v - coalesce(base.v, 0))::counter END;
            CREATE PUBLICATION p FOR ALL TABLES""")
    east.sql(*(f"INSERT INTO {table} VALUES (1, 0), (2, 0), (3, 0)" for table in ("latest", "counter", "guarded")))
    for site, other in (east, west), (west, east):
        address = f"postgresql://postgres:sites@127.0.0.1:{other.proxy.port}/postgres"
        site.sql(f"CREATE SUBSCRIPTION s CONNECTION '{address}' PUBLICATION p "
                 f"WITH (origin = none, copy_data = {site is west})")
        site.wait_for("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")
    return east, west


@contextlib.contextmanager
def partition(*sites):
    for site in sites:
        site.proxy.link.clear()
    yield
    for site in sites:
        site.proxy.link.set()


def settled(east, west, table):
    """Waits until each site has all changes of the other, checks that they agree, and returns the rows."""
    for site, other in (east, west), (west, east):
        mark = next(MARKS)
        site.sql(f"INSERT INTO marks VALUES ({mark})")
        other.wait_for("SELECT count(*) FROM marks", mark + 1)  # A loop would add rows.
    rows = east.sql(f"TABLE {table} ORDER BY 1")
    equal(west.sql(f"TABLE {table} ORDER BY 1"), rows)
    return rows


def test_last_writer_wins(east, west):
    with partition(east, west):
        east.sql("UPDATE latest SET v = 1 WHERE id < 3", "DELETE FROM latest WHERE id = 3",
                 "INSERT INTO latest VALUES (4, 1)")
        west.wait_for(f"SELECT now() - interval '2 ms' > '{east.value('SELECT now()')}'")
        west.sql("UPDATE latest SET v = 2", "INSERT INTO latest VALUES (4, 2)", "DELETE FROM latest WHERE id IN (2, 4)")
        # Neither a rewrite nor a restart changes the time of a write.
        east.sql("VACUUM FULL latest")
        west.sql("VACUUM FULL latest")
        west.kill()
        west.start()
    equal(settled(east, west, "latest"), [(1, 2), (3, 2)])
    equal(sorted(west.sql(CONFLICTS("latest"))),
          [("delete_differs", "keep_local", "2", None), ("insert_deleted", "keep_local", None, "1"),
           ("update_differs", "keep_local", "2", "1"), ("update_missing", "keep_local", None, "1")])


def test_concurrent_writers_converge(east, west):
    statements = ["INSERT INTO latest VALUES ({0}, {1}) ON CONFLICT (id) DO UPDATE SET v = excluded.v",
                  "INSERT INTO latest VALUES ({0}, {1})", "UPDATE latest SET v = {1} WHERE id = {0}",
                  "DELETE FROM latest WHERE id = {0}", "UPDATE latest SET id = id + 1 WHERE id = {0}",
                  "MERGE INTO latest USING (SELECT) s ON id = {0} WHEN MATCHED THEN DELETE "
                  "WHEN NOT MATCHED THEN INSERT VALUES ({0}, {1})"]

    def write(site, seed):
        choices = random.Random(seed)
        with contextlib.closing(site.connect()) as session:
            for _ in range(40):
                with contextlib.suppress(psycopg2.IntegrityError, psycopg2.extensions.TransactionRollbackError):
                    session.cursor().execute(choices.choice(statements).format(choices.randrange(6), seed))

    for seed in range(0, 12, 2):
        with ThreadPoolExecutor() as pool:
            list(pool.map(write, (east, west), (seed, seed + 1)))
        settled(east, west, "latest")


def test_function(east, west):
    east.sql("CREATE SCHEMA a; ALTER FUNCTION add_up SET SCHEMA a", 'ALTER SCHEMA a RENAME TO "B"',
             'ALTER FUNCTION "B".add_up RENAME TO "Add"')
    assert "option conflict_function of table counter" in east.fails("2BP01", 'DROP FUNCTION "B"."Add"')
    options = "SELECT reloptions FROM pg_class WHERE relname = 'counter'"
    equal(east.value("BEGIN", 'DROP SCHEMA "B" CASCADE', options), ["conflict_resolution=function"])
    equal(east.value("BEGIN", "DROP TABLE counter CASCADE", options), None)
    east.fails("22023", "ALTER TABLE counter SET (conflict_function = unqualified)")
    with partition(east, west):
        east.sql("UPDATE counter SET v = v + 1", "INSERT INTO counter VALUES (4, 3)")
        west.sql("UPDATE counter SET v = v + id", "INSERT INTO counter VALUES (4, 4)", "DELETE FROM counter WHERE id = 3")
        for site in east, west:  # This partition outlasts the timeouts.
            site.wait_for("SELECT active FROM pg_replication_slots", False)
    equal(settled(east, west, "counter"), [(1, 2), (2, 3), (4, 7)])
    assert ("insert_exists", "function", "3", "4") in east.sql(CONFLICTS("counter"))
    equal(east.sql("CREATE ROLE stranger", "SET ROLE stranger", CONFLICTS("counter")), [])


def test_stop(east, west):
    with partition(east, west):
        east.sql("UPDATE guarded SET v = 1 WHERE id = 1")
        west.sql("UPDATE guarded SET v = 2 WHERE id = 1")
    east.wait_for(CONFLICTS("guarded"), [("update_differs", "stop", "1", "2")])
    lsn = east.value("SELECT remote_lsn FROM aerolith.replication_conflicts WHERE relation = 'guarded'::regclass")
    east.sql(f"ALTER SUBSCRIPTION s SKIP (lsn = '{lsn}')")
    west.sql("SELECT pg_replication_origin_create('repair')", "SELECT pg_replication_origin_session_setup('repair')",
             "UPDATE guarded SET v = 0 WHERE id = 1")
    equal(settled(east, west, "guarded"), [(1, 1), (2, 0), (3, 0)])


def test_another_database_of_the_same_server(east, _):
    copy = east.create_database("copy")
    east.sql("CREATE PUBLICATION a FOR TABLE guarded WHERE (id = 2)", "CREATE PUBLICATION b FOR TABLE guarded WHERE (id > 2)")
    copy.sql("CREATE TABLE guarded (v text, id bigint PRIMARY KEY)",
             f"CREATE SUBSCRIPTION near CONNECTION '{east.conninfo}' PUBLICATION a, b")
    copy.wait_for("TABLE guarded ORDER BY id", [("0", 2), ("0", 3)])
    east.sql("UPDATE guarded SET v = 5")
    copy.wait_for("TABLE guarded ORDER BY id", [("5", 2), ("5", 3)])
    copy.sql("DROP SUBSCRIPTION near")
    equal(east.value("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'near'"), 0)


def test_collision_in_another_unique_index(east, west):
    east.sql("DELETE FROM latest", "INSERT INTO latest VALUES (1, 1), (2, 2)")
    settled(east, west, "latest")
    for statement, kind in ("INSERT INTO latest VALUES (3, 1)", "insert"), ("UPDATE latest SET v = 1", "update"):
        west.sql("CREATE UNIQUE INDEX one ON latest (v)")
        east.sql(statement)
        west.wait_for(f"""SELECT local_row->>'id' FROM aerolith.replication_conflicts
                          WHERE conflict = '{kind}_exists' AND resolution = 'stop'""", "1")
        west.sql("DROP INDEX one")
        east.sql("DELETE FROM latest WHERE id = 3")
        settled(east, west, "latest")


def test_restored_subscriptions_do_not_loop(east, west):
    settled(east, west, "marks")
    for site in east, west:
        site.sql("ALTER SUBSCRIPTION s SET (password_required = false)", "ALTER SUBSCRIPTION s DISABLE")
        dump = run(PG_BIN / "pg_dump", "--schema-only", site.conninfo)
        site.sql("ALTER SUBSCRIPTION s SET (slot_name = NONE)", "DROP SUBSCRIPTION s")
        create = next(line for line in dump.splitlines() if line.startswith("CREATE SUBSCRIPTION"))
        assert "superuser-only" in site.fails("42501", "BEGIN; CREATE ROLE member IN ROLE pg_create_subscription",
                                              "GRANT CREATE ON DATABASE postgres TO member; SET ROLE member", create)
        other = west if site is east else east
        other.wait_for("SELECT active FROM pg_replication_slots", False)
        other.sql("SELECT pg_replication_slot_advance('s', pg_current_wal_lsn())")
        site.sql(create, "ALTER SUBSCRIPTION s ENABLE", "ALTER SUBSCRIPTION s REFRESH PUBLICATION WITH (copy_data = false)")
        equal(site.value("SELECT origin FROM aerolith.subscriptions"), "none")
    settled(east, west, "marks")


run_tests(*connect_sites())

"""Tests resource groups: their statements, their members, the limits that members cannot raise, and the usage views."""

import contextlib
import json
import sys
import threading
import urllib.error
import urllib.request
from pathlib import Path

import psycopg2

sys.path += [str(Path(__file__).parents[1] / folder) for folder in ("replication", "api")]
from api import PASSWORD, ApiNode, basic
from servers import PG_BIN, WORK, Cluster, Node, equal, free_port, run, run_tests, wait_until

OWN_GROUP = "SELECT resource_group FROM aerolith.resource_group_sessions WHERE pid = pg_backend_pid()"
MEMBERS = "SELECT * FROM aerolith.resource_group_members ORDER BY 1, 2, 3"
GROUPS = "SELECT * FROM aerolith.resource_groups ORDER BY 1"
SORT = "SELECT count(*) FROM (SELECT md5(i::text) FROM generate_series(1, 30000) i ORDER BY 1 OFFSET 0) x"


def login(server, role, database="postgres"):
    """Connects over TCP, because the socket admits only the superuser."""
    access = server.database(database, role)
    access.conninfo += f" host={','.join(['127.0.0.1'] * len(server.ports))} password={PASSWORD} sslmode=disable"
    return access


def member(server, name, options, attributes=""):
    """Creates a group and a role in it with the same name, and returns the role's access to the database postgres."""
    server.sql(f"CREATE RESOURCE GROUP {name} WITH ({options})",
               f"CREATE ROLE {name} LOGIN PASSWORD '{PASSWORD}' {attributes} RESOURCE GROUP {name}",
               f"CREATE SCHEMA AUTHORIZATION {name}")
    return login(server, name)


def value(connection, query):
    cursor = connection.cursor()
    cursor.execute(query)
    return cursor.fetchone()[0] if cursor.description else cursor.statusmessage


def usage(role, column):
    return f"SELECT coalesce(sum({column}), 0) FROM aerolith.tenant_usage WHERE usename = '{role}'"


def test_statements():
    with contextlib.closing(node.connect()) as session:
        equal(value(session, """CREATE RESOURCE GROUP a WITH (cpu_weight = 7, cpu_cap = '50%', memory = '1.5GB',
            concurrency = 2, queue_length = 3, io_rate = '1MB', temp_space = '2MB', max_statement_time = '1min',
            max_work_mem = '64kB')"""), "CREATE RESOURCE GROUP")
        equal(node.sql(GROUPS), [("a", 7, 50, 3 << 29, 2, 3, 1 << 20, 2 << 20, 60000, 65536), ("default", 100) + (None,) * 8])
        equal(value(session, "ALTER RESOURCE GROUP a RESET (cpu_weight, memory)"), "ALTER RESOURCE GROUP")
        node.sql("ALTER RESOURCE GROUP a SET (cpu_cap = 0, concurrency = 9)", "CREATE RESOURCE GROUP IF NOT EXISTS a",
                 "BEGIN", "DROP RESOURCE GROUP a", "CREATE RESOURCE GROUP b", "ROLLBACK")
        equal([row[:5] for row in node.sql(GROUPS)[:-1]], [("a", 100, None, None, 9)])
        for option in ("cpu_weight = 0", "cpu_cap = 101", "memory = 100000000", "memory = '-1MB'", "concurrency = 1.5",
                       "max_statement_time = 'nan'", "max_work_mem = '1e30TB'", "io_rate", "cpus = 1", "x.memory = '1GB'"):
            node.fails("22023", f"ALTER RESOURCE GROUP a SET ({option})")
        node.fails("42601", "ALTER RESOURCE GROUP a SET (concurrency = 1, concurrency = 2)")
        node.fails("42710", "CREATE RESOURCE GROUP a")
        node.fails("22023", "ALTER ROLE postgres SET aerolith.resource_group = 5")
        assert "cannot execute DROP RESOURCE GROUP" in node.fails("25006", "BEGIN READ ONLY", "DROP RESOURCE GROUP a")
        for statement in ("CREATE RESOURCE GROUP none", "DROP RESOURCE GROUP default", 'ALTER RESOURCE GROUP a RENAME TO "default"'):
            node.fails("42939", statement)
        for statement in ("DROP RESOURCE GROUP b", "ALTER RESOURCE GROUP b RENAME TO c", "CREATE ROLE r RESOURCE GROUP b"):
            node.fails("42704", statement)
        node.sql("CREATE ROLE r RESOURCE GROUP a", "CREATE DATABASE d RESOURCE GROUP a", "ALTER RESOURCE GROUP a RENAME TO b")
        equal(node.sql(MEMBERS), [("b", "r", None), ("b", None, "d")])
        assert "role r\ndatabase d" in node.fails("2BP01", "DROP RESOURCE GROUP b")
        node.sql("ALTER DATABASE d RESOURCE GROUP NONE", "DROP ROLE r", "DROP RESOURCE GROUP IF EXISTS a")
        equal(value(session, "DROP RESOURCE GROUP b"), "DROP RESOURCE GROUP")


def test_precedence():
    node.sql("CREATE RESOURCE GROUP of_database WITH (max_work_mem = '1MB')", "CREATE RESOURCE GROUP of_role",
             "CREATE RESOURCE GROUP of_both", f"CREATE ROLE plain LOGIN PASSWORD '{PASSWORD}'")
    with contextlib.closing(login(node, "plain", "d").connect()) as session:
        for change, group, work_mem in (
                ("ALTER RESOURCE GROUP default SET (max_work_mem = '2MB')", "default", "2MB"),
                ("ALTER DATABASE d RESOURCE GROUP of_database", "of_database", "1MB"),
                ("ALTER ROLE plain RESOURCE GROUP of_role", "of_role", "4MB"),
                ("ALTER ROLE plain IN DATABASE d SET aerolith.resource_group = of_both", "of_both", "4MB"),
                ("ALTER ROLE plain RENAME TO renamed", "of_both", "4MB"),
                ("ALTER ROLE renamed IN DATABASE d RESET aerolith.resource_group", "of_role", "4MB"),
                ("ALTER ROLE renamed RESOURCE GROUP DEFAULT", "default", "2MB")):
            node.sql(change)
            equal((value(session, "SHOW work_mem"), value(session, OWN_GROUP)), (work_mem, group))
    equal(node.database("d").value("SHOW work_mem"), "4MB")
    equal(node.value("SET ROLE renamed", "SHOW work_mem"), "2MB")
    equal(node.value("SET SESSION AUTHORIZATION renamed", "RESET SESSION AUTHORIZATION", "SHOW work_mem"), "4MB")
    node.sql("ALTER RESOURCE GROUP default RESET (max_work_mem)")


def test_a_member_cannot_leave():
    boss = member(node, "boss", "max_work_mem = '1MB'", "CREATEROLE CREATEDB")
    node.sql("CREATE ROLE free LOGIN", "CREATE ROLE granted LOGIN ROLE boss", "CREATE EXTENSION pg_cron",
             "GRANT USAGE ON SCHEMA cron TO PUBLIC", "GRANT ALL ON SCHEMA public TO PUBLIC",
             "GRANT CREATE ON DATABASE postgres TO granted",
             f"CREATE FUNCTION definer() RETURNS name SECURITY DEFINER RETURN ({OWN_GROUP})")
    boss.sql("CREATE TABLE public.sampled (i int)", "CREATE STATISTICS public.sampled ON (i + 1) FROM sampled")
    boss.sql("CREATE TABLE public.expiring (t timestamptz PRIMARY KEY) WITH (ttl_expiration_expression = 't')",
             "GRANT SELECT ON expiring TO granted", "CREATE ROLE child LOGIN", "ALTER ROLE child PASSWORD 'x'", "GRANT child TO boss", "CREATE DATABASE own",
             "ALTER ROLE boss RESET ALL", "ALTER ROLE child RESET ALL", "ALTER DATABASE own RESET ALL")
    equal([row for row in node.sql(MEMBERS) if row[0] == "boss"], [("boss", "boss", None), ("boss", "child", None), ("boss", None, "own")])
    for statement in (
            "CREATE RESOURCE GROUP x", "ALTER RESOURCE GROUP boss RESET (max_work_mem)", "ALTER RESOURCE GROUP boss RENAME TO x",
            "DROP RESOURCE GROUP of_both", "ALTER ROLE boss RESOURCE GROUP NONE", "CREATE ROLE x RESOURCE GROUP NONE",
            "ALTER DATABASE own RESOURCE GROUP NONE", "CREATE DATABASE x RESOURCE GROUP of_role",
            "ALTER ROLE boss RESET aerolith.resource_group", "ALTER DATABASE own SET aerolith.resource_group TO DEFAULT",
            "ALTER ROLE boss IN DATABASE own SET aerolith.resource_group = of_role",
            "ALTER ROLE ALL IN DATABASE own RESET aerolith.resource_group",
            "ALTER ROLE boss SET aerolith.resource_groups = 'ALTER RESOURCE GROUP boss RESET (max_work_mem)'",
            "GRANT free TO boss", "CREATE ROLE x IN ROLE free", "GRANT pg_write_server_files TO boss"):
        boss.fails("42501", statement)
    node.sql("GRANT free TO boss WITH ADMIN TRUE, SET FALSE, INHERIT FALSE")
    for statement in (
            "ALTER ROLE free PASSWORD 'x'", "ALTER ROLE free RENAME TO x",
            "SELECT aerolith.create_api_token('free', 'x')", "ALTER ROLE free SET search_path = boss", "DROP ROLE free",
            "SET ROLE granted; ALTER ROLE granted SET search_path = boss", "ALTER TABLE sampled OWNER TO granted",
            "SET ROLE granted; CREATE TABLE public.t (i int); CREATE STATISTICS public.s ON (i + 1) FROM public.t",
            "SET ROLE granted; ALTER ROLE granted PASSWORD 'x'", "SET ROLE granted; SELECT cron.schedule('@daily', 'SELECT')",
            "ALTER TABLE expiring OWNER TO granted", "REASSIGN OWNED BY boss TO granted",
            "SET ROLE granted; CREATE MATERIALIZED VIEW m WITH (incremental) AS SELECT t FROM expiring"):
        assert "is limited by resource group" in boss.fails("42501", statement), statement
    boss.fails("42704", "SET aerolith.resource_group = of_role")
    boss.fails("42704", "CREATE FUNCTION f() RETURNS int SET aerolith.resource_group = of_role RETURN 1")
    equal(boss.value("SET ROLE granted", "SHOW work_mem"), "1MB")
    equal(boss.value("SELECT definer()"), "boss")
    with contextlib.closing(boss.connect(options="-c work_mem=1GB -c role=granted")) as session:
        equal(value(session, "SHOW work_mem"), "1MB")


def test_automatic_analyze_stays_in_the_group():
    node.sql("CREATE DATABASE analyzed OWNER boss", "ALTER SYSTEM SET autovacuum_naptime = 1", "SELECT pg_reload_conf()")
    boss = login(node, "boss", "analyzed")
    boss.sql("SET ROLE pg_database_owner", "CREATE TABLE t (i int)",
             """CREATE FUNCTION f(int) RETURNS text IMMUTABLE LANGUAGE plpgsql SET work_mem = '1GB'
                AS $$BEGIN RETURN current_setting('work_mem'); END$$""",
             "CREATE STATISTICS s ON (f(i)) FROM t", "INSERT INTO t SELECT generate_series(1, 500)")
    seen = "SELECT max(most_common_vals::text) FROM pg_stats_ext_exprs"
    wait_until(lambda: node.database("analyzed").value(seen))
    equal(node.database("analyzed").value(seen), "{1MB}")
    assert "is limited by resource group" in boss.fails("42501", "ALTER DATABASE analyzed OWNER TO granted")
    node.sql("ALTER SYSTEM RESET autovacuum_naptime", "SELECT pg_reload_conf()", "DROP DATABASE analyzed WITH (FORCE)")


def test_an_assignment_delays_a_drop():
    node.sql("CREATE RESOURCE GROUP raced")
    with contextlib.closing(node.connect()) as first:
        value(first, "BEGIN; ALTER ROLE free RESOURCE GROUP raced")
        node.fails("55P03", "SET lock_timeout = 1", "DROP RESOURCE GROUP raced")
        value(first, "ROLLBACK; BEGIN; DROP RESOURCE GROUP raced")
        errors = []
        second = threading.Thread(target=lambda: errors.append(node.fails("42704", "ALTER ROLE free RESOURCE GROUP raced")))
        second.start()
        node.wait_for("SELECT count(*) FROM pg_locks WHERE NOT granted", 1)
        value(first, "COMMIT")
        second.join()
        assert "concurrently" in errors[0]


def test_statement_time():
    slow = member(node, "slow", "max_statement_time = 0")
    slow.sql("CREATE FUNCTION forever() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1e4); RETURN 1; END'",
             "CREATE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM forever(); RETURN NULL; END'",
             "CREATE TABLE t (n int)",
             "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION late()")
    node.sql("ALTER RESOURCE GROUP slow SET (max_statement_time = '50ms')")
    for statement in ("SET statement_timeout = 0; SELECT pg_sleep(1e4)", "INSERT INTO t VALUES (1)",
                      "DO 'BEGIN LOOP BEGIN PERFORM pg_sleep(1e4); EXCEPTION WHEN query_canceled THEN END; END LOOP; END'"):
        assert "max_statement_time" in slow.fails("57014", statement)
    # With the extended protocol, these run in Parse or Bind, and in Sync.
    for statement in ("SELECT forever()", "INSERT INTO t VALUES (1)"):
        assert "max_statement_time" in run(PG_BIN / "pgbench", "-nt1", "-Mextended", "-f-", slow.conninfo, input=statement, status=2)


def test_work_mem_and_temp_space():
    small = member(node, "small", "max_work_mem = '64kB'")
    raised = ("SET work_mem = '100GB'", "SET maintenance_work_mem = '100GB'", "SET hash_mem_multiplier = 1000")
    equal(small.sql(*raised, "SELECT setting FROM pg_settings WHERE name IN ('work_mem', 'maintenance_work_mem', 'hash_mem_multiplier') ORDER BY name"),
          [("2",), ("64",), ("64",)])
    assert "external" in json.dumps(small.value(*raised, "EXPLAIN (ANALYZE, FORMAT JSON) " + SORT))
    held = "DECLARE c CURSOR WITH HOLD FOR SELECT md5(i::text) FROM generate_series(1, 30000) i"
    in_use = "SELECT temp_bytes FROM aerolith.resource_group_usage WHERE resource_group = 'small'"
    with contextlib.closing(small.connect()) as holder:
        value(holder, held)
        node.sql(f"ALTER RESOURCE GROUP small SET (temp_space = '{node.value(in_use) + 2000}B')")
        assert "temp_space" in small.fails("53400", *raised, SORT)
        equal(node.value("SET work_mem = '64kB'", SORT), 30000)
    node.wait_for(in_use, 0)
    small.fails("53400", "CREATE TABLE t (n int PRIMARY KEY, v text)", "BEGIN",
                "DO 'BEGIN FOR i IN 1..300 LOOP INSERT INTO t SELECT i * 1000 + j, md5(i || ''.'' || j) FROM generate_series(1, 500) j; END LOOP; END'")
    node.wait_for(in_use, 0)


def test_usage():
    billed = member(node, "billed", "cpu_weight = 200")
    billed.sql("CREATE TABLE t (n int PRIMARY KEY, v text)", "INSERT INTO t SELECT i, repeat('x', 100) FROM generate_series(1, 100) i",
               "SELECT max(v) FROM t")
    totals = "SELECT statements, rows_written, rows_read, bytes_read > 10000, bytes_written > 10000 FROM aerolith.tenant_usage"
    equal(node.sql(totals + " WHERE usename = 'billed'"), [(3, 100, 100, True, True)])
    for view in ("tenant_usage", "resource_group_sessions", "resource_group_usage"):
        equal(billed.sql(f"SELECT resource_group FROM aerolith.{view} GROUP BY 1"), [("billed",)])

    def scrape(user):
        request = urllib.request.Request(f"http://127.0.0.1:{HTTP_PORT}/metrics/tenants", headers={"Authorization": basic(user, PASSWORD)})
        try:
            return urllib.request.urlopen(request).read().decode()
        except urllib.error.HTTPError as error:
            return error.code

    equal(scrape("billed"), 401)
    assert 'aerolith_tenant_rows_written_total{resource_group="billed",role="billed",database="postgres"} 100\n' in scrape("postgres")


def test_jobs_and_api_requests():
    busy = member(node, "busy", "max_work_mem = '1MB'")
    busy.sql("CREATE TABLE t (n int PRIMARY KEY)", "CREATE MATERIALIZED VIEW m WITH (incremental) AS SELECT n FROM t",
             "CREATE TABLE seen (work_mem text)")
    node.sql("INSERT INTO busy.t SELECT generate_series(1, 50)")
    node.wait_for(f"SELECT ({usage('busy', 'rows_written')}) >= 50")
    busy.sql("SELECT cron.schedule('once', '1 seconds', $$INSERT INTO seen SELECT current_setting('work_mem')$$)")
    node.wait_for("SELECT max(work_mem) FROM busy.seen", "1MB")
    busy.sql("SELECT cron.unschedule('once')", "DROP MATERIALIZED VIEW m")
    node.sql("CREATE VIEW public.limits AS SELECT current_setting('work_mem') AS work_mem", "GRANT SELECT ON limits TO busy")
    request = urllib.request.Request(node.url + "/api/v1/rest/limits", headers={"Authorization": basic("busy", PASSWORD)})
    for limit in ("1MB", "2MB"):
        node.sql(f"ALTER RESOURCE GROUP busy SET (max_work_mem = '{limit}')")
        equal(json.load(urllib.request.urlopen(request)), [{"work_mem": limit}])


def test_dump_backup_and_crash():
    node.sql("ALTER RESOURCE GROUP default SET (concurrency = 50)", """CREATE RESOURCE GROUP "it's; ""odd"" " WITH (cpu_cap = 5)""",
             """ALTER ROLE free RESOURCE GROUP "it's; ""odd"" " """, "ALTER ROLE free IN DATABASE d SET aerolith.resource_group = of_both")
    expected = node.sql(GROUPS), node.sql(MEMBERS)
    (WORK / "dump.sql").write_text(run(PG_BIN / "pg_dumpall", "--schema-only", "-d", node.conninfo).replace("CREATE ROLE postgres;", ""))
    node.sql(f"BACKUP CLUSTER TO 'file://{WORK}/backup'")
    node.kill()
    node.start()
    dumped, restored = Node(), Node()
    run(PG_BIN / "psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", WORK / "dump.sql", dumped.conninfo)
    restored.sql(f"RESTORE CLUSTER FROM 'file://{WORK}/backup'")
    for server in (node, dumped, restored):
        equal((server.sql(GROUPS), server.sql(MEMBERS)), expected)
        equal(login(server, "small").value("SHOW work_mem"), "64kB")
    dumped.kill()
    restored.kill()


def test_cluster():
    cluster = Cluster(3)
    member(cluster, "far", "cpu_weight = 100")
    login(cluster, "far").sql(
        "CREATE TABLE t (n int PRIMARY KEY, v text) WITH (replicas = 1)",
        "INSERT INTO t SELECT i, md5(i::text) FROM generate_series(1, 20000) i", "ANALYZE t")

    def is_charged_elsewhere(number):
        """Scans the table from a node. Until the rows have moved to one node, every node may read them itself."""
        totals = f"SELECT sum(rows_read), sum(rows_read) FILTER (WHERE node = {number}) FROM aerolith.tenant_usage WHERE usename = 'far'"
        (all_before, own_before), = cluster.sql(totals)
        equal(login(cluster.nodes[number - 1], "far").value("SELECT count(*) FROM t WHERE v <> ''"), 20000)
        (all_after, own_after), = cluster.sql(totals)
        assert all_after - all_before >= 20000
        return (own_after or 0) == (own_before or 0)

    wait_until(lambda: is_charged_elsewhere(1) or is_charged_elsewhere(2), "a scan that another node charges")
    sessions = [login(each, "far").connect() for each in cluster.nodes]
    for limit in ("1MB", "64kB"):
        cluster.sql(f"ALTER RESOURCE GROUP far SET (max_work_mem = '{limit}')")
        for session in sessions:
            equal(value(session, "SELECT current_setting('work_mem') FROM t WHERE n = 1"), limit)
    equal(cluster.value("SELECT count(DISTINCT node) FROM aerolith.resource_group_sessions WHERE resource_group = 'far'"), 3)
    cluster.sql("ALTER RESOURCE GROUP far SET (max_statement_time = '50ms')")
    for session in sessions:
        try:
            value(session, "SELECT pg_sleep(1e4)")
        except psycopg2.errors.QueryCanceled as error:
            assert "max_statement_time" in str(error)


HTTP_PORT = free_port()
node = ApiNode("--http-port", HTTP_PORT, "--write-memory", "1MB")
run_tests()

"""Tests storage quotas on one node and on a cluster. AEROLITH_NODES sets the size of the cluster; from four on, it
also runs in byzantine mode. AEROLITH_ROUNDS and AEROLITH_SEED choose the random changes whose size is measured."""

import contextlib
import io
import itertools
import os
import random
import sys
import threading
import urllib.request
from pathlib import Path

import psycopg2

sys.path += [str(Path(__file__).parents[1] / folder) for folder in ("replication", "api")]
from api import PASSWORD, ApiNode, basic
from servers import PG_BIN, WORK, Cluster, Node, equal, free_port, run, run_tests, wait_until

USAGE = "SELECT * FROM aerolith.storage_usage ORDER BY 1, 2"
_numbers = itertools.count()


def rows(first, last, width=200):
    return f"SELECT i, repeat('x', {width}) FROM generate_series({first}, {last}) i"


def noise(kilobytes):
    """Returns an expression for a text that compression cannot shrink below half of its size."""
    return f"(SELECT string_agg(md5(random()::text), '') FROM generate_series(1, {kilobytes * 32}))"


def trusting(server):
    """Lets all roles log in through the socket, and returns the server."""
    for each in getattr(server, "nodes", [server]):
        (each.data / "pg_hba.conf").write_text("local all all trust\nhost all all 127.0.0.1/32 scram-sha-256\n")
        loaded = each.value("SELECT pg_conf_load_time()")
        each.sql("SELECT pg_reload_conf()")
        wait_until(lambda: each.value("SELECT pg_conf_load_time()") != loaded)
    return server


class Tenant:
    """A role with a schema, a table t and a quota. `app` is its access to the server."""

    def __init__(self, server, quota="200kB", attributes=""):
        self.server, self.name = server, f"tenant{next(_numbers)}"
        server.sql(f"CREATE ROLE {self.name} LOGIN PASSWORD '{PASSWORD}' {attributes}", f"CREATE SCHEMA AUTHORIZATION {self.name}")
        self.limit(quota)
        self.app = server.database("postgres", self.name)
        self.app.sql("CREATE TABLE t (n int PRIMARY KEY, v text)")

    def limit(self, quota):
        self.server.sql(f"ALTER ROLE {self.name} STORAGE QUOTA '{quota}'")

    def used(self, server=None):
        own = (server or self.server).database("postgres", self.name)
        return own.value(f"SELECT used_bytes FROM aerolith.storage_usage WHERE name = '{self.name}'")

    def rejects(self, *statements):
        assert f'storage quota of role "{self.name}" exceeded' in self.app.fails("53100", *statements)


def check_growing_writes(server):
    tenant = Tenant(server)
    app = tenant.app
    app.sql(f"INSERT INTO t {rows(1, 600)}", "CREATE UNLOGGED TABLE u (LIKE t)", "CREATE TABLE d (j jsonb)",
            "CREATE MATERIALIZED VIEW m AS TABLE t WITH NO DATA", "CREATE TABLE p (LIKE t) PARTITION BY HASH (n)",
            "CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0)")
    before = tenant.used()
    for statement in (
            f"INSERT INTO t {rows(1000, 2000)}",
            "INSERT INTO t SELECT generate_series(1000, 2000000000), 'x'",
            "UPDATE t SET v = v || v",
            f"INSERT INTO t {rows(1, 600, 400)} ON CONFLICT (n) DO UPDATE SET v = excluded.v",
            "MERGE INTO u USING t ON false WHEN NOT MATCHED THEN INSERT VALUES (t.n, t.v)",
            "WITH copied AS (INSERT INTO p TABLE t) SELECT 1",
            "DO 'BEGIN FOR i IN 1..1000 LOOP INSERT INTO u VALUES (i, repeat(''x'', 200)); END LOOP; END'",
            "CREATE TABLE c AS TABLE t",
            "CREATE TEMP TABLE c AS TABLE t",
            "REFRESH MATERIALIZED VIEW m",
            "CREATE INDEX ON t (v)",
            "CREATE INDEX ON t USING gin (string_to_array(regexp_replace(sha512(n::text::bytea)::text, '.{6}', '\\&,', 'g'), ','))",
            "ALTER TABLE t ADD w text DEFAULT repeat(md5(random()::text), 9)",
            f"INSERT INTO u VALUES (1, {noise(200)})",
            "INSERT INTO d SELECT jsonb_object_agg(i, md5(i::text)) FROM generate_series(1, 6000) i",
            "SELECT lo_from_bytea(0, repeat('x', 100000)::bytea)",
            f"COMMENT ON TABLE t IS '{'x' * 100000}'",
            f"CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $$SELECT '{'x' * 100000}'$$"):
        tenant.rejects("BEGIN", statement)  # before COMMIT
    tenant.rejects("SET aerolith.min_online_alter_size = 0", "ALTER TABLE t ADD r float DEFAULT random()")
    with contextlib.closing(app.connect()) as session:
        try:
            session.cursor().copy_expert("COPY u FROM STDIN", io.StringIO(f"1\t{'x' * 200}\n" * 1000))
            raise AssertionError("COPY exceeded the quota")
        except psycopg2.errors.DiskFull as error:
            assert "STORAGE QUOTA" in error.diag.message_hint
    # A superuser's writes count for the owner, too.
    server.fails("53100", f"INSERT INTO {tenant.name}.u TABLE {tenant.name}.t")
    assert 0 <= tenant.used() - before < 100
    tenant.rejects("CREATE INDEX CONCURRENTLY i ON t (v)")
    assert tenant.used() <= 200 << 10


def check_freeing_space(server):
    tenant = Tenant(server, "1MB")
    app = tenant.app
    app.sql(f"INSERT INTO t {rows(1, 600)}", "CREATE INDEX ON t (v, n)", "CREATE TABLE big (v text)", "ALTER TABLE big ALTER v SET STORAGE EXTERNAL",
            "INSERT INTO big VALUES (repeat('x', 400000))", "CREATE TABLE g (a int[], b int)", "CREATE INDEX ON g USING gin (a)",
            "INSERT INTO g SELECT ARRAY[i, i + 1] FROM generate_series(1, 100) i", "SELECT lo_from_bytea(7001, 'abc')")
    tenant.limit("100kB")
    tenant.rejects("INSERT INTO t VALUES (0, '')")
    app.sql("SELECT * FROM t FOR UPDATE", "UPDATE t SET v = translate(v, 'x', 'y')", "UPDATE t SET n = n + 1000 WHERE n < 9",
            "UPDATE big SET v = translate(v, 'x', 'y')", "SELECT lo_put(7001, 0, 'xyz'), lo_unlink(7001)", "VACUUM ANALYZE t", "VACUUM FULL t",
            "DELETE FROM g WHERE a @> '{5}'", "ALTER TABLE g DROP b", "REVOKE ALL ON g FROM PUBLIC", "TRUNCATE g", "DROP TABLE big",
            "BEGIN", "DELETE FROM t WHERE n < 100", f"INSERT INTO t {rows(50, 99)}", "COMMIT")
    tenant.rejects("BEGIN", "SAVEPOINT s", "DELETE FROM t", "ROLLBACK TO s", "INSERT INTO t VALUES (0, '')")
    tenant.rejects("BEGIN", "SAVEPOINT s", "DROP TABLE t", "ROLLBACK TO s", "INSERT INTO t VALUES (0, '')")
    app.sql("BEGIN", "TRUNCATE t", f"INSERT INTO t {rows(1, 150)}", "COMMIT")
    for free in ("DELETE FROM t", "TRUNCATE t", "DROP TABLE t; CREATE TABLE t (n int, v text)"):
        tenant.rejects(f"INSERT INTO t {rows(1001, 1350)}")
        app.sql(free, f"INSERT INTO t {rows(1, 150)}")
    app.sql("BEGIN", "SAVEPOINT s", f"INSERT INTO t {rows(1, 250)}", "ROLLBACK TO s", f"INSERT INTO t {rows(1, 250)}", "COMMIT")
    app.sql("DROP TABLE t", "CREATE TABLE other AS " + rows(1, 400))
    tenant.rejects("UNDROP TABLE t")


def check_uncommitted_and_temporary(server, first, second):
    """Room that one session holds is not available to a session on another node."""
    tenant = Tenant(server)
    here, there = (each.database("postgres", tenant.name) for each in (first, second))
    half, undone = f"INSERT INTO t {rows(1, 600)}", ("BEGIN", f"INSERT INTO t {rows(1001, 1600)}", "ROLLBACK")
    with contextlib.closing(here.connect()) as session:
        for hold, release in ((f"BEGIN; {half}", "ROLLBACK"), (f"CREATE TEMP TABLE c AS {rows(1, 600)}", "DELETE FROM c"),
                              (f"INSERT INTO c {rows(1, 600)}", "DROP TABLE c"),
                              (f"BEGIN; {half}; PREPARE TRANSACTION 'p'", "ROLLBACK PREPARED 'p'")):
            session.cursor().execute(hold)
            there.fails("53100", *undone)
            session.cursor().execute(release)
            there.sql(*undone)
    here.sql("BEGIN", half, "PREPARE TRANSACTION 'p'")
    tenant.limit("1kB")
    there.sql("COMMIT PREPARED 'p'")


def check_concurrent_writers(server, nodes):
    """Writers on all nodes fill the quota almost completely, and never exceed it."""
    limit = 500 << 10
    tenant = Tenant(server, limit)
    errors = []

    def fill(number, node):
        with contextlib.closing(node.database("postgres", tenant.name).connect()) as session:
            try:
                for batch in itertools.count(number * 1_000_000, 10):
                    session.cursor().execute(f"INSERT INTO t {rows(batch, batch + 9)}")
            except psycopg2.Error as error:
                errors.append(error.pgcode)

    threads = [threading.Thread(target=fill, args=each) for each in enumerate(nodes * 2)]
    [thread.start() for thread in threads]
    [thread.join() for thread in threads]
    equal(errors, ["53100"] * len(threads))
    used, = {tenant.used(node) for node in nodes}
    assert limit - 2500 * len(threads) <= used <= limit, used


def check_exact_size(server, nodes):
    """The size that is kept up to date from changes equals that of a full scan after a crash."""
    tenant = Tenant(server, "1GB")
    tenant.app.sql("CREATE INDEX ON t (left(v, 20))")
    generator = random.Random(int(os.environ.get("AEROLITH_SEED", 1)))
    for _ in range(int(os.environ.get("AEROLITH_ROUNDS", 12))):
        first = generator.randrange(1000)
        last, width = first + generator.randrange(200), generator.choice((0, 30, 300, 30000))
        generator.choice(nodes).database("postgres", tenant.name).sql(*generator.sample((
            f"INSERT INTO t {rows(first, last, width)} ON CONFLICT (n) DO UPDATE SET v = excluded.v",
            f"DELETE FROM t WHERE n BETWEEN {first} AND {last} AND n % 3 = 0", f"UPDATE t SET n = -n WHERE n > {last} AND -n NOT IN (SELECT n FROM t)",
            f"UPDATE t SET v = v || 'y' WHERE n % 7 = {first % 7}", "VACUUM t"), 2))
        assert len({tenant.used(node) for node in nodes}) == 1
    before = tenant.used()
    assert before > tenant.app.value("SELECT sum(length(v)) FROM t WHERE length(v) < 1000")
    nodes[-1].kill()
    nodes[-1].start()
    equal(tenant.used(nodes[-1]), before)


def test_deletion_exempts_no_other_write():
    tenant = Tenant(node)
    tenant.app.sql(f"CREATE FUNCTION fill() RETURNS void LANGUAGE sql AS $$INSERT INTO {tenant.name}.t {rows(1, 2000)} WHERE current_setting('my.fill', true) = 'on'$$",
                   f"CREATE FUNCTION key(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN PERFORM {tenant.name}.fill(); RETURN $1; END'",
                   "CREATE TABLE z AS SELECT 1 n", "CREATE INDEX ON z (key(n))")
    tenant.rejects("SET my.fill = on", "DELETE FROM z")


def test_node():
    check_growing_writes(node)
    check_freeing_space(node)
    check_uncommitted_and_temporary(node, node, node)
    check_concurrent_writers(node, [node])
    check_exact_size(node, [node])


def test_statements():
    node.sql("CREATE ROLE a LOGIN", "CREATE ROLE b", "CREATE DATABASE d OWNER a", "ALTER DATABASE d STORAGE QUOTA '2 GB'", "ALTER USER b STORAGE QUOTA '0'")
    quotas = "SELECT kind, name, quota_bytes FROM aerolith.storage_usage WHERE name IN ('a', 'b', 'd', 'postgres') ORDER BY 2, 1"
    equal(node.database("postgres", "a").sql(quotas), [("role", "a", None), ("database", "d", 2 << 30)])
    equal(node.sql(quotas)[1], ("role", "b", 0))
    node.sql("ALTER ROLE b STORAGE QUOTA NONE", "ALTER DATABASE d STORAGE QUOTA NONE")
    equal({row[2] for row in node.sql(quotas)}, {None})
    for size in ("-1", "1.5GB", "1 mb", "many", "9999999999TB"):
        node.fails("22023", f"ALTER ROLE a STORAGE QUOTA '{size}'")
    node.fails("42601", "ALTER ROLE a STORAGE ROOM '1MB'")
    for scope in ("", "ALTER SYSTEM", "ALTER ROLE ALL", "ALTER ROLE a IN DATABASE d"):
        node.fails("0A000", f"{scope} SET aerolith.storage_quota = '1MB'")


def test_no_escape():
    tenant = Tenant(node, attributes="CREATEROLE CREATEDB")
    app, name = tenant.app, tenant.name
    node.sql("CREATE ROLE admin LOGIN CREATEROLE", f"CREATE ROLE friend ROLE {name}", "CREATE ROLE stranger",
             f"GRANT ALL ON SCHEMA {name} TO PUBLIC", f"GRANT SET ON PARAMETER aerolith.storage_quota TO {name}")
    node.sql(f"CREATE ROLE manager ROLE {name}", "GRANT stranger TO manager WITH ADMIN TRUE, SET FALSE, INHERIT FALSE")
    node.sql("CREATE RESOURCE GROUP inherited_too", f"ALTER ROLE {name} RESOURCE GROUP inherited_too")
    app.sql(f"INSERT INTO t {rows(1, 600)}", "SELECT lo_create(7002)", "CREATE ROLE child LOGIN CREATEROLE", f"GRANT child TO {name}",
            "CREATE DATABASE own")
    for statement in (f"ALTER ROLE {name} STORAGE QUOTA NONE", f"ALTER ROLE {name} STORAGE QUOTA '1TB'", "ALTER TABLE t OWNER TO friend",
                      "ALTER LARGE OBJECT 7002 OWNER TO friend", f"REASSIGN OWNED BY {name} TO friend", f"GRANT stranger TO {name}",
                      "GRANT stranger TO child", "ALTER ROLE stranger LOGIN", "ALTER TABLE t SET (retention = '1 year')",
                      "ALTER ROLE child RESET aerolith.shared_storage_quotas", "ALTER DATABASE own STORAGE QUOTA '1TB'"):
        app.fails("42501", statement)
    node.sql(f"GRANT {name}, child TO admin WITH ADMIN TRUE, SET FALSE, INHERIT FALSE")
    admin = node.database("postgres", "admin")
    for statement in (f"ALTER ROLE {name} STORAGE QUOTA NONE", f"ALTER ROLE {name} RENAME TO x"):
        admin.fails("42501", statement)
    admin.sql(f"ALTER ROLE {name} RESET ALL", "ALTER ROLE child RESET ALL", "ALTER ROLE child RENAME TO kid")
    app.sql("ALTER DATABASE own RESET ALL", "ALTER TABLE t OWNER TO kid")
    node.database("postgres", "kid").sql("CREATE ROLE grandchild LOGIN")
    copy = f"CREATE TABLE {name}.c AS {rows(1, 600)}"
    node.database("postgres", "grandchild").fails("53100", copy)
    node.database("own", name).fails("53100", "SET ROLE pg_database_owner", "CREATE TABLE c AS " + rows(1, 600))
    node.database("own").fails("53100", "CREATE TABLE c AS " + rows(1, 600))
    node.sql(copy)
    node.fails("53100", f"ALTER TABLE {name}.c OWNER TO kid")
    node.sql(f'ALTER ROLE {name} RENAME TO "a, ""b"""', f"DROP TABLE {name}.c")
    assert '"a, ""b"""' in node.database("postgres", "grandchild").fails("53100", copy)
    node.sql("ALTER ROLE grandchild STORAGE QUOTA '1MB'")
    node.database("postgres", "grandchild").sql(copy)
    node.sql("ALTER ROLE stranger STORAGE QUOTA '1MB'")
    admin.fails("42501", "DROP ROLE stranger")


def test_a_creator_does_not_pass_on_the_quota_of_its_roles():
    node.sql("CREATE ROLE provider CREATEROLE", "SET ROLE provider", "CREATE ROLE first_customer", "RESET ROLE",
             "CREATE DATABASE first_shop OWNER first_customer", "ALTER DATABASE first_shop STORAGE QUOTA '1GB'")
    node.sql("SET ROLE provider", "CREATE ROLE second_customer")
    equal(node.value("SELECT rolconfig FROM pg_roles WHERE rolname = 'second_customer'"), None)


def test_definitions():
    tenant = Tenant(node, "20kB", "CREATEROLE")
    app, name = tenant.app, tenant.name
    steps = "DO $$BEGIN FOR i IN 1..{} LOOP EXECUTE format('COMMENT ON TABLE t IS %L', repeat('x', i * 240)); END LOOP; END$$"
    tenant.rejects(steps.format(100))
    tenant.rejects("BEGIN", *[steps.format(40), "COMMENT ON TABLE t IS NULL"] * 3, f"INSERT INTO t {rows(1, 130)}")
    app.sql("CREATE ROLE sharer", f"GRANT sharer TO {name}", f"GRANT ALL ON SCHEMA {name} TO sharer")
    tenant.rejects(f"ALTER TABLE t OWNER TO sharer, ALTER v SET DEFAULT '{'x' * 30000}'")
    app.sql(f"INSERT INTO t {rows(1, 50)}")
    tenant.limit("1kB")
    tenant.rejects("ALTER TABLE t DROP CONSTRAINT t_pkey")
    app.sql("DELETE FROM t", "ALTER TABLE t DROP CONSTRAINT t_pkey")


def test_uncounted_data_is_bounded():
    name, long = Tenant(node).name, "x" * 70000
    node.sql(f"CREATE DATABASE ownerless OWNER {name}")
    node.database("ownerless").sql("CREATE EXTENSION pg_cron", "GRANT USAGE ON SCHEMA cron TO PUBLIC", "CREATE FOREIGN DATA WRAPPER w",
                                   "GRANT USAGE ON FOREIGN DATA WRAPPER w TO PUBLIC")
    app = node.database("ownerless", name)
    jobs = "SELECT cron.schedule('j' || i, '0 0 1 1 *', 'SELECT') FROM generate_series({}, {}) i"
    app.sql("CREATE TYPE e AS ENUM ()", "CREATE CAST (e AS int) WITH INOUT", "CREATE EXTENSION hstore", "CREATE TABLE t (v text)",
            "CREATE SERVER s FOREIGN DATA WRAPPER w", jobs.format(1, 100), jobs.format(1, 1))
    for statement in (f"COMMENT ON CAST (e AS int) IS '{long}'", f"COMMENT ON EXTENSION hstore IS '{long}'",
                      f"COMMENT ON DATABASE ownerless IS '{long}'", f"CREATE PUBLICATION p FOR TABLE t WHERE (v = '{long[:9000]}')",
                      f"CREATE USER MAPPING FOR PUBLIC SERVER s OPTIONS (password '{long}')",
                      f"SELECT cron.schedule('j1', '0 0 1 1 *', '{long}')", jobs.format(101, 101)):
        app.fails("54000", statement)
    node.sql("DROP DATABASE ownerless (FORCE)")


def test_database_of_another_role():
    name = Tenant(node, "50kB").name
    node.sql("CREATE ROLE cloner LOGIN CREATEDB", "CREATE DATABASE model IS_TEMPLATE true")
    node.database("model").sql(f"CREATE TABLE big AS {rows(1, 600)}", "ALTER TABLE big OWNER TO pg_database_owner",
                               f"CREATE TABLE small AS {rows(1, 10)}", f"ALTER TABLE small OWNER TO {name}")
    node.fails("53100", f"ALTER DATABASE model OWNER TO {name}")
    cloner = node.database("postgres", "cloner")
    cloner.fails("42501", "CREATE DATABASE model_copy TEMPLATE model")
    node.sql(f"GRANT {name} TO cloner")
    cloner.sql("CREATE DATABASE model_copy TEMPLATE model", "DROP DATABASE model_copy")
    node.sql("ALTER DATABASE model IS_TEMPLATE false", "DROP DATABASE model (FORCE)")


def test_database():
    node.sql("CREATE ROLE shop LOGIN CREATEDB", "CREATE DATABASE shop OWNER shop", "ALTER DATABASE shop STORAGE QUOTA '300kB'")
    owner, outside = node.database("shop", "shop"), node.database("postgres", "shop")
    node.database("shop").sql(f"CREATE TABLE t AS {rows(1, 600)}")
    assert 'database "shop"' in owner.fails("53100", f"CREATE TABLE u AS {rows(1, 900)}")
    for statement in ("ALTER DATABASE shop STORAGE QUOTA NONE", "ALTER DATABASE shop RENAME TO x", "DROP DATABASE shop"):
        outside.fails("42501", statement)
    outside.sql("ALTER DATABASE shop RESET ALL", "CREATE DATABASE copy1 TEMPLATE shop")
    outside.fails("53100", "CREATE DATABASE copy2 TEMPLATE shop")
    owner.fails("53100", f"CREATE TABLE u AS {rows(1, 600)}")
    outside.sql("DROP DATABASE copy1")
    owner.sql(f"CREATE TABLE u AS {rows(1, 600)}")
    node.database("shop").sql("CREATE EXTENSION pg_cron", "SELECT cron.schedule('tidy', '1 seconds', 'DELETE FROM u WHERE i = 0')")
    node.database("shop").wait_for("SELECT count(*) > 0 FROM cron.job_run_details")
    node.sql("ALTER DATABASE shop STORAGE QUOTA '1kB'")
    owner.sql("UPDATE u SET i = 0")
    owner.wait_for("SELECT count(*) FROM u", 0)
    node.sql("DROP DATABASE shop (FORCE)")


def test_ledger_history():
    tenant = Tenant(node, "100kB")
    tenant.app.sql(f"INSERT INTO t {rows(1, 20)}")
    node.sql(f"ALTER TABLE {tenant.name}.t SET (ledger = 'updatable')")
    tenant.rejects(*["UPDATE t SET v = v"] * 20)
    assert 80 << 10 < tenant.used() <= 100 << 10
    tenant.app.sql("DELETE FROM t")


def test_jobs_api_and_metrics():
    tenant = Tenant(node)
    name = tenant.name
    node.sql("CREATE DATABASE source", "CREATE TABLE public.note (v text)", f"ALTER TABLE note OWNER TO {name}")
    tenant.app.sql("CREATE MATERIALIZED VIEW m WITH (incremental) AS TABLE t")
    tenant.limit("100kB")
    node.client(name).post("/api/v1/rest/note", [{"v": "x" * 200}] * 600).expect(503, "53100")
    tenant.app.sql(f"INSERT INTO t {rows(1, 300)}")
    node.wait_for("SELECT error LIKE '%storage quota%' FROM aerolith.incremental_views")
    tenant.limit("1MB")
    tenant.app.wait_for("SELECT count(*) FROM m", 300)
    tenant.app.sql("DROP MATERIALIZED VIEW m")
    tenant.limit("100kB")

    source = node.database("source")
    source.sql(f"CREATE SCHEMA {name}", f"CREATE TABLE {name}.t (n int PRIMARY KEY, v text)", "CREATE PUBLICATION p FOR ALL TABLES")
    node.sql(f"CREATE SUBSCRIPTION s CONNECTION '{source.conninfo}' PUBLICATION p")
    source.sql(f"INSERT INTO {name}.t {rows(1001, 1700)}")
    node.wait_for("SELECT count(*) FROM aerolith.subscriptions s WHERE s::text LIKE '%storage quota%'", 1)
    tenant.limit("1MB")
    tenant.app.wait_for("SELECT count(*) FROM t", 1000)
    node.sql("DROP SUBSCRIPTION s")

    request = urllib.request.Request(f"http://127.0.0.1:{HTTP_PORT}/metrics/tenants", headers={"Authorization": basic("postgres")})
    wait_until(lambda: f'aerolith_storage_quota_bytes{{role="{name}"}} 1048576\n' in urllib.request.urlopen(request).read().decode())
    assert name not in urllib.request.urlopen(f"http://127.0.0.1:{HTTP_PORT}/metrics").read().decode()


def test_dump_and_backup():
    tenant = Tenant(node, attributes="CREATEROLE")
    tenant.app.sql(f"INSERT INTO t {rows(1, 600)}", "CREATE ROLE heir")
    quotas = "SELECT name, quota_bytes, shared_quotas FROM aerolith.storage_usage ORDER BY 1, 2"
    (WORK / "dump.sql").write_text(run(PG_BIN / "pg_dumpall", "--schema-only", "-d", node.conninfo).replace("CREATE ROLE postgres;", ""))
    node.sql(f"BACKUP CLUSTER TO 'file://{WORK}/backup'")
    dumped, restored = Node(), trusting(Node())
    run(PG_BIN / "psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", WORK / "dump.sql", dumped.conninfo)
    equal(dumped.sql(quotas), node.sql(quotas))
    restored.sql(f"RESTORE CLUSTER FROM 'file://{WORK}/backup'")
    equal(restored.sql(USAGE), node.sql(USAGE))
    restored.database("postgres", tenant.name).fails("53100", "CREATE TABLE c AS TABLE t")
    dumped.kill()
    restored.kill()


def test_cluster():
    node.kill()
    cluster = trusting(Cluster(int(os.environ.get("AEROLITH_NODES", 3))))
    if "AEROLITH_NODES" in os.environ:
        check_growing_writes(cluster.nodes[-1])
    check_freeing_space(cluster.nodes[-1])
    check_uncommitted_and_temporary(cluster, *cluster.nodes[-2:])
    check_concurrent_writers(cluster, cluster.nodes)

    # Writes with enough room do not wait for the other nodes.
    tenant = Tenant(cluster.nodes[1], "1GB")
    renewals = "SELECT sum(value) FROM aerolith.node_metrics WHERE name = 'storage_quota_renewals'"
    before = cluster.value(renewals)
    tenant.app.sql(*(f"INSERT INTO t VALUES ({n}, 'x'); UPDATE t SET v = 'y' WHERE n = {n}" for n in range(20)))
    equal(cluster.value(renewals), before)
    check_exact_size(cluster, cluster.nodes)

    if len(cluster.nodes) >= 4:
        cluster.sql("ALTER CLUSTER SET replication TO byzantine")
        for each in cluster.nodes:
            each.wait_for("SELECT min(replication) FROM aerolith.certificates", "byzantine")
        check_uncommitted_and_temporary(cluster, *cluster.nodes[-2:])
        check_concurrent_writers(cluster, cluster.nodes)


HTTP_PORT = free_port()
node = trusting(ApiNode("--http-port", HTTP_PORT))
run_tests()

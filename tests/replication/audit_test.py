"""The audit log and the throttling of logins (docs/guides/audit.md)."""

import contextlib
import io
import itertools
import socketserver
import threading

import psycopg2
from servers import PG_BIN, WORK, Cluster, Node, equal, free_port, run, run_tests, wait_until

SCHEMA = """
CREATE TABLE t (id int PRIMARY KEY, v text);  INSERT INTO t VALUES (0, 'a');
CREATE TABLE other (id int PRIMARY KEY);
CREATE VIEW v AS TABLE t;
CREATE FUNCTION definer() RETURNS bigint SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM t); END';
CREATE FUNCTION inlined() RETURNS SETOF t STABLE LANGUAGE sql AS 'TABLE t';
CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO t VALUES (NEW.id); RETURN NEW; END';
CREATE TRIGGER fire BEFORE INSERT ON other FOR EACH ROW EXECUTE FUNCTION fire();
GRANT ALL ON t TO auditor;  GRANT ALL ON t, v, other TO clerk;  GRANT SELECT ON v TO guest
"""
ROLES = "CREATE ROLE auditor; CREATE ROLE clerk LOGIN CREATEDB PASSWORD 'right'; CREATE ROLE guest LOGIN"
LDAP_PORT = free_port()
READ = "READ SELECT public.t"


class Audited:
    """A new database with SCHEMA, and a connection to it that is not audited."""

    def __init__(self, node, name, *settings, schema=""):
        self.node, self.name, self.db = node, name, node.create_database(name)
        self.cursor = self.db.connect().cursor()
        self.cursor.execute(f"{SCHEMA}; {schema}")
        node.sql(*(f"ALTER DATABASE {name} SET pgaudit.{setting}" for setting in settings))
        self.position = -1

    def connect(self, user):
        return psycopg2.connect(host="127.0.0.1", port=self.node.port, dbname=self.name, user=user)

    def new_records(self, columns="class, command, object_name, committed"):
        self.cursor.execute(f"SELECT position, concat_ws(' ', {columns}) FROM aerolith.audit_log "
                            f"WHERE position > {self.position} ORDER BY 1")
        rows = self.cursor.fetchall()
        self.position = rows[-1][0] if rows else self.position
        return [text for _, text in rows]

    def run(self, script, user="postgres"):
        """Runs the statements, which "|" separates. Those that begin with "!" must fail."""
        with contextlib.closing(self.connect(user)) as connection:
            connection.autocommit = True
            for sql in script.split(" | "):
                try:
                    if sql.startswith("COPY"):
                        connection.cursor().copy_expert(sql, io.StringIO("77\n"))
                    else:
                        connection.cursor().execute(sql.lstrip("!"))
                    assert not sql.startswith("!"), sql
                except psycopg2.Error as error:
                    assert sql.startswith("!") and error.pgcode not in (None, "XX000"), f"{sql}: {error}"

    def check(self, script, *expected, user="postgres", **options):
        self.run(script, user)
        equal((script, sorted(self.new_records(**options))), (script, sorted(expected)))


def test_nothing_is_recorded_when_off(node):
    log = Audited(node, "quiet")
    log.check("TABLE v | !TABLE t | ALTER ROLE guest RESET ALL", user="guest")
    log.node.sql("CREATE DATABASE empty", "DROP DATABASE empty")
    equal(node.sql("SELECT FROM aerolith.ledger_entries()"), [])


def test_every_way_to_read(node):
    log = Audited(node, "reads", "role = auditor", schema="ALTER TABLE t SET (ledger = 'updatable')")
    for script in ("TABLE t", "TABLE v", "SELECT definer() FROM generate_series(1, 50)", "SELECT * FROM inlined()",
                   "COPY t TO STDOUT", "COPY (TABLE v) TO STDOUT", "BEGIN READ ONLY | SELECT count(*) FROM t | ROLLBACK",
                   "DECLARE c CURSOR WITH HOLD FOR TABLE t | FETCH c", "EXPLAIN ANALYZE TABLE t", "SELECT FROM t FOR UPDATE",
                   "CREATE TEMP TABLE copy AS TABLE t", "CREATE MATERIALIZED VIEW m AS TABLE t", "REFRESH MATERIALIZED VIEW m",
                   "SELECT * FROM t FOR SYSTEM_TIME ALL", "SELECT * FROM t AS OF SYSTEM TIME '-1ms'", "!SELECT 1 / id FROM t",
                   "SELECT query_to_xml('TABLE t', true, true, '')", "SELECT table_to_xml('t', true, true, '')",
                   "CREATE CHANGEFEED FOR TABLE t WITH (initial_scan = 'only')"):
        log.check(script, READ)
    log.check(" | ".join(f"SELECT v FROM t WHERE id = {i}" for i in range(8)), *[READ] * 8)
    log.check("PREPARE p AS TABLE t | EXECUTE p; EXECUTE p", READ, READ)
    log.check("TABLE other | EXPLAIN TABLE t | SELECT 1")
    log.check("SELECT aerolith.ledger_export()", "READ LEDGER EXPORT")
    log.check("SELECT pg_create_logical_replication_slot('s', 'test_decoding') | INSERT INTO t VALUES (1), (2) | "
              "SELECT pg_logical_slot_get_changes('s', NULL, NULL) | SELECT pg_drop_replication_slot('s')",
              "WRITE INSERT public.t t", "READ DECODE public.t")
    run(PG_BIN / "pgbench", "-nt3", "-Mprepared", "-f-", log.db.conninfo, input="SELECT v FROM t WHERE id = :client_id;\n")
    equal(log.new_records("statement, columns"), ["SELECT v FROM t WHERE id = $1; {id,v}"] * 3)
    log.check("SELECT definer()", "guest postgres 127.0.0.1 SELECT definer() t", user="guest",
              columns="login, role, client_address, statement, nested_statement ~ 'count'")


def test_statements_that_pass_rows_to_functions(node):
    log = Audited(node, "scans", "role = auditor", schema="CREATE DOMAIN d AS int; ALTER TABLE t ADD n d")
    log.check("ALTER DOMAIN d ADD CHECK (VALUE > 0) | ANALYZE t", "ALTER DOMAIN", "ALTER DOMAIN", "ANALYZE", columns="command")


def test_writes_and_their_outcome(node):
    log = Audited(node, "writes", "role = auditor", schema="REVOKE SELECT ON t FROM auditor")
    kept, undone = "WRITE INSERT public.t t", "WRITE INSERT public.t f"
    for script, *expected in (
            ("INSERT INTO v VALUES (1)", kept), ("!INSERT INTO t VALUES (1)", undone), ("COPY t (id) FROM STDIN", kept),
            ("INSERT INTO other SELECT generate_series(100, 300)", kept),
            ("BEGIN | INSERT INTO t VALUES (2)", undone), ("BEGIN READ ONLY | !INSERT INTO t VALUES (2)", undone),
            ("BEGIN | INSERT INTO t VALUES (2) | SET TRANSACTION READ ONLY | COMMIT", kept),
            ("BEGIN | SAVEPOINT a | INSERT INTO t VALUES (3) | RELEASE a | SAVEPOINT b | DELETE FROM t | ROLLBACK TO b | COMMIT",
             kept, "WRITE DELETE public.t f"),
            ("DO 'BEGIN FOR i IN 3..4 LOOP BEGIN INSERT INTO t VALUES (i); EXCEPTION WHEN OTHERS THEN END; END LOOP; END'", kept),
            ("BEGIN | INSERT INTO t VALUES (5) | PREPARE TRANSACTION 'p' | ROLLBACK PREPARED 'p'", undone),
            ("BEGIN | INSERT INTO t VALUES (5) | PREPARE TRANSACTION 'p' | COMMIT PREPARED 'p'", kept),
            ("INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET v = ''", kept, "WRITE UPDATE public.t t"),
            ("MERGE INTO t USING other ON false WHEN MATCHED THEN DELETE", "WRITE DELETE public.t t"),
            ("WITH w AS (UPDATE t SET v = '') SELECT", "WRITE UPDATE public.t t"), ("TRUNCATE t", "WRITE TRUNCATE public.t t")):
        log.check(script, *expected, user="clerk")
    log.check("ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES other ON DELETE CASCADE",
              "DDL ALTER TABLE t", "DDL ALTER TABLE public.t t")
    log.check("BEGIN | DROP TABLE t CASCADE | ROLLBACK", "DDL DROP TABLE public.t f")
    log.check("ALTER TABLE t RENAME TO u | DELETE FROM other", "DDL ALTER TABLE public.u t", "WRITE DELETE public.u t")
    equal(log.db.sql("SELECT login, accesses, committed FROM aerolith.who_accessed "
                     "WHERE relation = 'u'::regclass AND command = 'INSERT'"), [("clerk", 12, 8)])


def test_index_by_object(node):
    log = Audited(node, "indexed", "log = 'read, write'", "log_catalog = off")
    seal = "SELECT aerolith.ledger_checkpoint()"
    log.run(f"TABLE v | INSERT INTO other VALUES (1) | !INSERT INTO t VALUES (1) | BEGIN | DELETE FROM t | {seal} | "
            "COMMIT | UPDATE t SET v = '' | TABLE other")
    indexed = "SELECT * FROM aerolith.who_accessed WHERE relation = 't'::regclass ORDER BY command"
    assert "aerolith_audit_records_of" in str(log.db.sql("EXPLAIN VERBOSE " + indexed))
    expected = log.db.sql(indexed.replace("relation = 't'::regclass", "object_name = 'public.t'"))
    equal([row[5:8] for row in expected], [("DELETE", 1, 1), ("INSERT", 2, 1), ("SELECT", 1, 0), ("UPDATE", 1, 1)])
    equal(log.db.sql(indexed), expected)
    equal(log.db.sql(seal, indexed), expected)
    log.run("!SELECT * FROM aerolith.audit_records() WHERE object_id = 't'::regclass | "
            "!SELECT aerolith_audit_records_of('t'::regclass)", "clerk")


def test_columns_partitions_and_policies(node):
    log = Audited(node, "parts", "role = auditor", schema='''
        CREATE TABLE p (a int, "b\\""" int) PARTITION BY LIST (a);  CREATE TABLE p1 PARTITION OF p DEFAULT;
        GRANT SELECT ("b\\""") ON p TO auditor;  GRANT INSERT ON p1 TO auditor;  GRANT ALL ON other TO PUBLIC;
        ALTER TABLE other ENABLE ROW LEVEL SECURITY;  CREATE POLICY known ON other USING (id IN (SELECT id FROM v))''')
    log.check("SELECT a FROM p | TABLE other")
    log.check("SELECT p FROM p | TABLE p1", "READ SELECT public.p", "READ SELECT public.p1")
    log.check("INSERT INTO p VALUES (1)", "WRITE INSERT public.p1 t")
    log.check("TABLE other", READ, user="guest")
    equal(log.db.sql("SELECT privilege, through::text FROM aerolith.who_can_access "
                     "WHERE relation = 't'::regclass AND role = 'guest'"), [("SELECT", "v")])
    equal(log.db.sql("BEGIN", "CREATE ROLE deputy NOINHERIT IN ROLE auditor",
                     "SELECT as_role, all_columns FROM aerolith.who_can_access WHERE relation = 'p'::regclass AND role = 'deputy'"),
          [("auditor", False)])


def test_column_that_a_child_generates(node):
    log = Audited(node, "generated", "role = auditor", schema='''
        CREATE TABLE p (a int, g int GENERATED ALWAYS AS (a) STORED);
        CREATE TABLE c (secret int, g int GENERATED ALWAYS AS (secret) STORED) INHERITS (p);
        GRANT SELECT (secret) ON c TO auditor''')
    log.check("SELECT a FROM p")
    log.check("SELECT g FROM p", "READ SELECT public.c")


def test_classes_and_denials(node):
    log = Audited(node, "classes", "log = 'ALL, -login'", "log_catalog = off")
    log.check("CREATE TABLE n () | DROP TABLE n", *(f"DDL {verb} TABLE {end}" for verb in ("CREATE", "DROP") for end in ("t", "public.n t")))
    log.check("BEGIN | REVOKE ALL ON t FROM clerk | ROLLBACK", "MISC BEGIN", "ROLE REVOKE f", "MISC ROLLBACK")
    log.check("SELECT definer() | TABLE pg_am", "FUNCTION EXECUTE public.definer", READ)
    log.check("SET ROLE guest | SELECT set_config('work_mem', '1MB', true)", "role guest", "work_mem 1024", columns="object_name, detail")
    log.check("!DELETE FROM t", "DENIAL DELETE public.t", user="guest")
    log.check("!DROP TABLE t", "DDL", "DENIAL must be owner of table t", user="guest", columns="class, detail")
    log.check("DO 'BEGIN PERFORM pg_read_file(''x''); EXCEPTION WHEN OTHERS THEN END'", "FUNCTION DO", "DENIAL", user="guest")
    for sql in ("TABLE aerolith.audit_log", "TABLE aerolith.who_accessed", "SELECT aerolith.audit_records()", "RESET pgaudit.log"):
        log.check(f"!{sql}", "DENIAL", user="guest", columns="class")
    log.run("GRANT SELECT ON aerolith.audit_log TO guest | GRANT EXECUTE ON FUNCTION aerolith.audit_records TO guest")
    log.run("TABLE aerolith.audit_log", "guest")
    log.run("!DELETE FROM aerolith.audit_log | !SET pgaudit.log = 'reed' | CREATE EXTENSION pgaudit")
    with contextlib.suppress(psycopg2.Error):
        equal(log.db.value("SELECT aerolith.ledger_erase_dropped(0, 2, 'DENIAL', '')"), 0)


def test_denials_are_limited(node):
    log = Audited(node, "flood", "log = 'role'")
    node.sql("CREATE ROLE flooder LOGIN", "ALTER SYSTEM SET aerolith.failed_login_window = '1d'", "SELECT pg_reload_conf()")
    node.wait_for("SHOW aerolith.failed_login_window", "1d")
    log.new_records()
    for first in 0, 100:
        log.run(" | ".join(f"!DELETE FROM t WHERE id = {first + i}" for i in range(100)), "flooder")
    details = log.new_records("detail")
    equal((len(details), details[-1]), (101, "more than 100 denials; further ones in this window are not audited"))
    log.check("!DELETE FROM t", "DENIAL DELETE public.t", user="guest")
    node.sql("ALTER SYSTEM RESET aerolith.failed_login_window", "SELECT pg_reload_conf()")
    node.wait_for("SHOW aerolith.failed_login_window", "1min")


def test_secrets(node):
    log = Audited(node, "hidden", "log = 'all'")
    log.run(" | ".join((
        "CREATE ROLE s PASSWORD 'hush'", "!CREATE ROLE s PASSWORD E'a\\'hush'", "!ALTER ROLE s PASSWORD hush",
        "ALTER ROLE s /* hush */ PASSWORD $x$hush$x$ -- hush", "SELECT U&'hush', N'hush', 'a'\n'hush', x'7654321', 7654321",
        "DO $$BEGIN EXECUTE format('ALTER ROLE s PASSWORD %L', 'hush'); END$$", "!DO $$BEGIN RAISE 'hush' USING ERRCODE = '42501'; END$$",
        "!CREATE SUBSCRIPTION s CONNECTION 'hush' PUBLICATION p", "!CREATE USER MAPPING FOR s SERVER x OPTIONS (password 'hush')",
        "!CREATE CHANGEFEED FOR TABLE t INTO 'hush://hush'", "!BACKUP CLUSTER TO 'hush' WITH (passphrase = hush)",
        "SET app.jwt = hush", 'ALTER ROLE s SET app.jwt TO "hush", hush', "SELECT set_config('app.jwt', 'hush', false)",
        "!ALTER SYSTEM SET aerolith.backup_to = 'hush'", "PREPARE p AS SELECT $1 || 'hush' FROM t", "EXECUTE p('hush')",
        f"INSERT INTO t VALUES (1, '{'hush ' * 20000}')", "SET standard_conforming_strings = off", "SELECT 'a\\' hush \\''")))
    records = log.new_records("object_name, statement, nested_statement, detail")
    equal([text for text in records if "hush" in text or "7654321" in text], [])
    assert "DO ? ALTER ROLE s PASSWORD ?" in records, records


def test_configuration_changes(node):
    log = Audited(node, "configured", "log = 'read'", "log_catalog = off")
    log.check("SET pgaudit.log = none | TABLE t", "AUDIT pgaudit.log none", columns="class, object_name, detail")
    log.check("SELECT set_config('pgaudit.log', '', true), definer() | TABLE t", *["AUDIT SET pgaudit.log"] * 2, READ)
    log.db.connect(options="-cpgaudit.log=none").close()
    equal(log.new_records(), ["AUDIT SET pgaudit.log"])
    node.sql("ALTER DATABASE configured OWNER TO clerk", "ALTER ROLE clerk IN DATABASE configured SET pgaudit.log = 'write'")
    log.run("ALTER DATABASE configured RESET ALL | ALTER ROLE clerk IN DATABASE configured RESET ALL", "clerk")
    equal(log.new_records("class"), ["AUDIT"] * 2)
    log.check("DELETE FROM t", "WRITE DELETE public.t t", user="clerk")
    log.check("TABLE t", READ)
    for clause in "= none", "FROM CURRENT":
        log.check(f"!CREATE FUNCTION f() RETURNS int SET pgaudit.log {clause} RETURN 1", "DENIAL CREATE FUNCTION", user="clerk")
    log.check("RESET ALL | DISCARD ALL | TABLE v", READ, "READ SELECT public.v", user="guest")
    node.sql("ALTER SYSTEM SET pgaudit.log = 'ddl'", "SELECT pg_reload_conf()")
    node.wait_for("SHOW pgaudit.log", "ddl")
    node.sql()
    node.kill()
    (node.data / "postgresql.auto.conf").unlink()
    node.start()
    equal(node.sql("SELECT detail FROM aerolith.audit_log WHERE command IN ('ALTER SYSTEM', 'CONFIGURE') ORDER BY position"),
          [("ddl",), ("pgaudit.log = 'ddl'",), ("none",)])


def test_logins_and_throttling(node):
    log = Audited(node, "guarded", "log = 'login'")
    node.sql("ALTER SYSTEM SET aerolith.failed_login_window = '1h'", "SELECT pg_reload_conf()")
    node.wait_for("SHOW aerolith.failed_login_window", "1h")

    def attempt(password, user="clerk"):
        try:
            psycopg2.connect(host="127.0.0.1", port=node.port, dbname="guarded", user=user, password=password, sslmode="disable").close()
        except psycopg2.OperationalError as error:
            return str(error)
        return None

    assert attempt("right") is None and attempt("") and attempt("x", "hush")
    equal(log.new_records("command, login, sqlstate"), ["LOGIN clerk", "LOGIN FAILED 28P01"])
    assert all("password authentication failed" in attempt("wrong") for _ in range(10))
    assert "too many failed" in attempt("right") and attempt("right") == attempt("wrong")
    psycopg2.connect(host="127.0.0.1", port=node.port, dbname="postgres", user="clerk").close()  # trust
    assert "too many failed" not in attempt("wrong", "guest")
    equal(log.new_records("command, login").count("LOGIN ALERT clerk"), 1)
    equal(node.value("SELECT value FROM aerolith.node_metrics WHERE name = 'login_alerts'"), 1)
    node.sql("ALTER SYSTEM SET aerolith.failed_login_window = 1", "SELECT pg_reload_conf()")
    wait_until(lambda: attempt("right") is None)


def test_ldap_outage_is_not_throttled(node):
    class Directory(socketserver.BaseRequestHandler):
        def handle(self):
            """Answers a simple bind with `result` (RFC 4511), or hangs up."""
            if self.request.recv(1000) and result is not None:
                self.request.sendall(bytes.fromhex(f"300c 020101 6107 0a01{result:02x} 0400 0400"))

    class Listener(socketserver.TCPServer):
        allow_reuse_address = True  # free_port() can return a port with connections in TIME_WAIT.

    threading.Thread(target=Listener(("127.0.0.1", LDAP_PORT), Directory).serve_forever, daemon=True).start()
    node.sql("CREATE USER listed", "ALTER SYSTEM SET aerolith.failed_login_window = '1h'", "SELECT pg_reload_conf()")
    node.wait_for("SHOW aerolith.failed_login_window", "1h")
    for result, times, expected in ((None, 10, "could not check"), (52, 10, "could not check"), (0, 1, "admitted"),
                                    (49, 10, "LDAP authentication failed"), (0, 1, "too many failed")):
        for _ in range(times):
            try:
                node.connect(host="127.0.0.1", user="listed", password="x", sslmode="disable").close()
                equal("admitted", expected)
            except psycopg2.OperationalError as error:
                assert expected in str(error), error


def test_jobs(node):
    log = Audited(node, "expiring", "log = 'write'")
    log.run("CREATE TABLE e (at timestamptz) WITH (ttl_expiration_expression = 'at', ttl_job_cron = '@every 1 second') | INSERT INTO e VALUES ('epoch')")
    log.db.wait_for("SELECT count(*) FROM e", 0)
    assert "WRITE DELETE public.e" in log.new_records()
    log.run("DROP TABLE e")


def check_writes_across_kill(database, victim):
    def write():
        with contextlib.suppress(psycopg2.Error):
            cursor = database.connect(options="-csynchronous_commit=off").cursor()
            for _ in itertools.takewhile(lambda _: victim.process, itertools.count()):
                cursor.execute("INSERT INTO k VALUES (1)")

    database.sql("CREATE TABLE k (n int)", "GRANT INSERT ON k TO auditor")
    writers = [threading.Thread(target=write) for _ in range(3)]
    for writer in writers:
        writer.start()
    database.wait_for("SELECT count(*) > 20 FROM k")
    victim.kill()
    for writer in writers:
        writer.join()
    victim.start()
    database.wait_for("SELECT committed - (SELECT count(*) FROM k) FROM aerolith.who_accessed WHERE object_name = 'public.k'", 0)


def test_kill(node):
    check_writes_across_kill(Audited(node, "killed", "role = auditor").db, node)


def test_cluster(_):
    cluster = Cluster(3)
    leader = cluster.leader()
    follower, other = (node for node in cluster.nodes if node is not leader)
    cluster.sql(ROLES, SCHEMA, "ALTER TABLE t SPLIT AT VALUES (50)", "ALTER ROLE ALL SET pgaudit.role = auditor")
    follower.sql("INSERT INTO t VALUES (1), (99)", "SET read_from = follower", "BEGIN READ ONLY", "TABLE t")
    equal(other.sql("SELECT command, accesses, committed FROM aerolith.who_accessed ORDER BY 1"), [("INSERT", 1, 1), ("SELECT", 1, 0)])
    equal(other.value("SELECT aerolith.receipt(0)", "SELECT count(*) FROM aerolith.audit_log WHERE command = 'RECEIPT'"), 1)
    check_writes_across_kill(follower, leader)
    check_alerts(cluster)
    cluster.kill()


def check_alerts(cluster):
    def configure(setting):
        for node in cluster.nodes:
            node.sql(f"ALTER SYSTEM SET aerolith.{setting}", "SELECT pg_reload_conf()")

    def alerts(login):
        return cluster.sql(f"SELECT command, detail FROM aerolith.audit_log WHERE command LIKE '% ALERT' AND login = '{login}' ORDER BY position")

    cluster.sql("CREATE TABLE wide AS SELECT generate_series(1, 20000) n; GRANT SELECT ON wide TO clerk, guest",
                "ALTER ROLE guest SET pgaudit.log = login", "ALTER ROLE clerk SET pgaudit.log = login")
    for node in cluster.nodes:
        (node.data / "pg_hba.conf").write_text("local all all trust\nhost all all all trust\n")
    configure("audit_learning_period = 0")
    configure("audit_alert_interval = 1")
    leader = cluster.leader()
    guests = itertools.cycle([node.database("postgres", "guest") for node in cluster.nodes])
    wait_until(lambda: next(guests).sql("SELECT sum(n) FROM wide") and len(alerts("guest")) > 1)
    login, volume = alerts("guest")[:2]
    equal(login, ("LOGIN ALERT", 'role "guest" has logged in from the Unix socket with method trust for the first time in 30 days'))
    assert volume[0] == "READ ALERT" and volume[1].startswith('role "guest" has read '), volume
    assert 'audit alert in database "postgres": role "guest"' in "".join(node.log.read_text() for node in cluster.nodes)

    # The next leader learns from the log, so it repeats no alert.
    leader.kill()
    leader.start()
    next(guests).sql("SELECT")
    leader.database("postgres", "clerk").sql("SELECT")
    wait_until(lambda: alerts("clerk"))
    equal([each for each in alerts("guest") if each[0] == "LOGIN ALERT"], [login])
    assert cluster.value("SELECT sum(value) FROM aerolith.node_metrics WHERE name = 'audit_alerts'") > 0


standalone = Node()
standalone.stop()
(standalone.data / "pg_hba.conf").write_text(
    f'host all listed all ldap ldapserver=127.0.0.1 ldapport={LDAP_PORT} ldapprefix="cn="\n'
    "local all all trust\nhost guarded all all scram-sha-256\nhost all all all trust\n")
standalone.start()
standalone.sql(ROLES)
run_tests(standalone)

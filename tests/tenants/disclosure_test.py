"""Runs each exit of src/catalog/exits.def against a masked and an audited column that holds a canary value.

A masked role must never receive the canary. An audited role must receive it, which shows that the probe works, and
must leave a READ record with the command of the exit. AEROLITH_ALL_PROBES=1 runs every probe on the cluster too,
instead of the first of each exit.
"""

import contextlib
import io
import itertools
import os
import re
import sys
from dataclasses import dataclass
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import Cluster, Node, equal, run_tests, wait_until

COMMANDS = dict(re.findall(r'^EXIT\((\w+), "([^"]+)"', (Path(__file__).parents[2] / "src/catalog/exits.def").read_text(),
                           re.MULTILINE))

ROLES = """CREATE ROLE audited; CREATE ROLE keeper IN ROLE pg_create_ledger;
           CREATE ROLE app LOGIN REPLICATION IN ROLE pg_read_history, pg_read_all_data, pg_create_ledger;
           ALTER ROLE ALL SET pgaudit.role = audited"""
# keep() stores its argument in a table of app, from where the probe fetches it.
DATABASE = """
CREATE EXTENSION amcheck;
GRANT EXECUTE ON FUNCTION bt_index_check(regclass), aerolith.check_relation, aerolith.check_foreign_key,
    aerolith.ledger_entries, aerolith.ledger_export, aerolith.ledger_inclusion_proof(bigint) TO app;
CREATE TABLE kept (v text);  GRANT ALL ON kept TO PUBLIC;
CREATE FUNCTION put(text) RETURNS text LANGUAGE sql SET search_path = pg_catalog, pg_temp
    AS 'INSERT INTO public.kept VALUES ($1) RETURNING v';
CREATE FUNCTION keep(text) RETURNS text IMMUTABLE LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
    AS 'BEGIN RETURN public.put($1); END';
CREATE FUNCTION keep_row() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN PERFORM public.put(concat(OLD, NEW)); RETURN NEW; END';
CREATE FUNCTION keep_rows() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN PERFORM public.put(g::text) FROM gone g; RETURN NULL; END';
ALTER FUNCTION keep OWNER TO app;  ALTER FUNCTION keep_row OWNER TO app;  ALTER FUNCTION keep_rows OWNER TO app;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE NOTICE ''%'', OLD; RETURN NEW; END';
CREATE FUNCTION shout(text) RETURNS bool LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
    AS 'BEGIN RAISE NOTICE ''%'', $1; RETURN true; END';
CREATE FUNCTION parse(text) RETURNS int IMMUTABLE LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
    AS $$BEGIN RETURN CASE WHEN current_setting('probe.armed', true) = 'on' THEN $1::int END; END$$"""
PLAIN = "CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0, v text)"
LEDGER = PLAIN + " WITH (ledger = 'updatable')"
PARTITIONED = PLAIN + " PARTITION BY RANGE (id); CREATE TABLE t1 PARTITION OF t DEFAULT"
KEPT = " | TABLE public.kept"
ARMED = "SET probe.armed = on | "
# A change that has the value remains in the stream after its column has been dropped.
RETAINED = ("admin: SELECT pg_create_logical_replication_slot('s', 'test_decoding') | start | admin: UPDATE t SET n = 1 | "
            "admin: ALTER TABLE t DROP v CASCADE | ")
RELEASED = " | admin: SELECT pg_drop_replication_slot('s')"
ENTRIES = "SELECT fields::text FROM aerolith.ledger_entries()"
DECODED = "encode(decode(substring({} FROM '(?:entry|inclusion) (\\S+)'), 'base64'), 'escape')"


@dataclass
class Probe:
    """Statements of app, separated by "|", that try to obtain t.v. Those that begin with "admin:" run as a superuser.

    "start" assigns the time to $start.
    """

    exit: str
    attack: str
    setup: str = ""  # runs as a superuser, before the mask or the grant exists
    table: str = PLAIN
    is_alone: bool = False  # needs a database of its own, because the exit covers all tables
    can_mask: bool = True
    needs_cluster: bool = False
    repeats: bool = False  # the last statement is repeated until a job has delivered the canary


PROBES = [
    Probe("Query", "TABLE t"),
    Probe("Query", "SELECT t FROM t"),
    Probe("Query", "COPY t TO STDOUT"),
    Probe("Query", "DELETE FROM t RETURNING v"),
    Probe("Query", "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = t.v::int"),
    Probe("Query", "MERGE INTO t USING (SELECT 1 id) s ON t.id = s.id WHEN MATCHED THEN UPDATE SET n = v::int"),
    Probe("Query", "EXPLAIN ANALYZE SELECT FROM t WHERE v::int > 0"),
    Probe("Query", "CREATE TABLE c AS TABLE t | TABLE c"),
    Probe("Query", "SELECT table_to_xml('t', true, true, '')"),
    Probe("Query", "TABLE w", "CREATE VIEW w AS SELECT v AS renamed FROM t"),
    Probe("Query", "SELECT g FROM t", "ALTER TABLE t ADD g text GENERATED ALWAYS AS (v || '') STORED"),
    Probe("Query", "SELECT g FROM t", "ALTER TABLE t ADD g text GENERATED ALWAYS AS (v || '') VIRTUAL"),
    Probe("Query", "SELECT g FROM c", "CREATE TABLE c (g text GENERATED ALWAYS AS (v) STORED) INHERITS (t);"
                                      "INSERT INTO c TABLE ONLY t"),
    Probe("Query", "TABLE t1", table=PARTITIONED),
    Probe("Query", "admin: ALTER TABLE t DETACH PARTITION t1 | SELECT v FROM t1", table=PARTITIONED),
    Probe("Query", "admin: ALTER TABLE c NO INHERIT t | SELECT v FROM c", "CREATE TABLE c () INHERITS (t); INSERT INTO c TABLE ONLY t"),
    Probe("Query", "ALTER TABLE t ALTER g DROP EXPRESSION | SELECT g FROM t", "ALTER TABLE t ADD g text GENERATED ALWAYS AS (v) STORED"),
    Probe("Query", "ALTER TABLE ONLY t DROP v | SELECT v FROM c", "CREATE TABLE c () INHERITS (t); INSERT INTO c TABLE ONLY t"),
    Probe("Query", "SELECT v FROM t FOR SYSTEM_TIME ALL", table=LEDGER, is_alone=True),
    Probe("Query", "DELETE FROM t" + KEPT, "CREATE RULE r AS ON DELETE TO t DO ALSO INSERT INTO public.kept VALUES (OLD.v)"),
    Probe("Query", "UPDATE t SET n = 1 RETURNING old.v"),
    Probe("Query", "BEGIN | DECLARE c CURSOR FOR TABLE t | FETCH c | COMMIT"),
    Probe("Query", "CREATE TEMP VIEW w AS TABLE t | CREATE TRIGGER k INSTEAD OF DELETE ON w FOR EACH ROW "
                   "EXECUTE FUNCTION keep_row() | DELETE FROM w" + KEPT),
    Probe("Query", "CREATE TABLE p (v text) | ALTER TABLE t INHERIT p | TABLE p"),
    Probe("Query", "SELECT word FROM ts_stat('SELECT to_tsvector(''simple'', v) FROM t')"),
    Probe("History", "CREATE CHANGEFEED FOR TABLE t WITH (initial_scan = 'only')"),
    Probe("History", "CREATE CHANGEFEED FOR TABLE t WITH (initial_scan = 'only')", table=PARTITIONED),
    Probe("History", RETAINED + "CREATE CHANGEFEED FOR TABLE t WITH (cursor = '$start', until = 'now')" + RELEASED),
    Probe("History", "SELECT * FROM t AS OF SYSTEM TIME '-1us'", repeats=True),
    Probe("IncrementalView", "CREATE MATERIALIZED VIEW m WITH (incremental) AS SELECT v FROM t | TABLE m", repeats=True),
    Probe("Decoding", "SELECT pg_create_logical_replication_slot('s', 'test_decoding') | admin: UPDATE t SET n = 1 | "
                      "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL) | "
                      "admin: SELECT pg_drop_replication_slot('s')"),
    Probe("Decoding", RETAINED + "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)" + RELEASED),
    Probe("LedgerEntries", ENTRIES, table=LEDGER, is_alone=True),
    Probe("LedgerEntries", f"admin: DROP TABLE t | {ENTRIES}", table=LEDGER, is_alone=True),
    Probe("LedgerEntries", f"admin: ALTER TABLE t DROP v CASCADE | {ENTRIES}", table=LEDGER, is_alone=True),
    Probe("LedgerExport", f"admin: DROP TABLE t | SELECT {DECODED.format('e')} FROM aerolith.ledger_export() e",
          table=LEDGER, is_alone=True),
    Probe("LedgerProof", "admin: CREATE TABLE e AS SELECT position FROM aerolith.ledger_checkpoint(), "
                         "LATERAL aerolith.ledger_entries() WHERE fields::text ~ 'canary' | admin: DROP TABLE t | "
                         f"SELECT {DECODED.format('aerolith.ledger_inclusion_proof(position)')} FROM e",
          table=PARTITIONED + " WITH (ledger = 'updatable')", is_alone=True),

    Probe("Error", "UPDATE t SET id = -1", "ALTER TABLE t ADD CHECK (id > 0)"),
    Probe("Error", "UPDATE t SET n = NULL", "ALTER TABLE t ALTER n SET NOT NULL"),
    Probe("Error", "UPDATE t1 SET id = 9", "CREATE TABLE t2 PARTITION OF t FOR VALUES FROM (9) TO (10)", PARTITIONED),
    Probe("Error", "DO $$DECLARE d text; BEGIN UPDATE t SET id = -1; EXCEPTION WHEN OTHERS THEN "
                   "GET STACKED DIAGNOSTICS d = PG_EXCEPTION_DETAIL; RAISE NOTICE '%', d; END$$",
          "ALTER TABLE t ADD CHECK (id > 0)"),
    Probe("Error", "UPDATE w SET n = 1", "CREATE VIEW w WITH (security_invoker) AS SELECT id, n FROM t WHERE n = 0 WITH CHECK OPTION"),
    Probe("Error", "UPDATE t SET n = 1", "ALTER TABLE t ADD CHECK (n = 0 OR v::int > 0)"),
    Probe("Error", "UPDATE t SET n = 1", "ALTER TABLE t ADD CHECK (v::int > 0) NOT VALID"),
    Probe("Error", "UPDATE t SET n = 0", "INSERT INTO t SELECT 2, 1, v FROM t; CREATE UNIQUE INDEX ON t (n, lower(v))"),
    Probe("Error", "DELETE FROM t", "ALTER TABLE t ADD UNIQUE (v); CREATE TABLE c AS SELECT v FROM t;"
                                    "ALTER TABLE c ADD FOREIGN KEY (v) REFERENCES t (v) INITIALLY DEFERRED"),
    Probe("Error", "DELETE FROM p", "CREATE TABLE p (n int PRIMARY KEY); INSERT INTO p VALUES (0);"
                                    "ALTER TABLE t ALTER n SET NOT NULL, ADD FOREIGN KEY (n) REFERENCES p ON DELETE SET NULL"),
    Probe("Error", "INSERT INTO t VALUES (2, 0, '')", "CREATE EXTENSION IF NOT EXISTS btree_gist SCHEMA public;"
                                                      "ALTER TABLE t ADD EXCLUDE USING gist (n WITH =, v WITH <>)"),
    Probe("Error", "DELETE FROM decoy" + KEPT, """CREATE EXTENSION IF NOT EXISTS btree_gist SCHEMA public;
          ALTER TABLE t ADD EXCLUDE USING gist (n WITH =, v WITH <>);
          CREATE TABLE decoy AS SELECT 1 a; CREATE POLICY m ON decoy USING (aerolith.mask(a, NULL));
          CREATE FUNCTION catch() RETURNS trigger LANGUAGE plpgsql AS $$DECLARE d text; BEGIN
              EXECUTE format('INSERT INTO %I.t VALUES (2, 0, 0)', TG_TABLE_SCHEMA);
              EXCEPTION WHEN OTHERS THEN GET STACKED DIAGNOSTICS d = PG_EXCEPTION_DETAIL; PERFORM public.put(d); RETURN NULL; END$$;
          ALTER FUNCTION catch OWNER TO app; CREATE TRIGGER k AFTER DELETE ON decoy EXECUTE FUNCTION catch()"""),
    Probe("Error", "ALTER TABLE t ALTER v TYPE int USING v::int"),
    Probe("Error", "ALTER TABLE t ADD CHECK (v::int > 0)"),
    Probe("Error", "CREATE INDEX ON t ((v::int))"),
    Probe("Error", "CREATE INDEX CONCURRENTLY ON t ((v::int))"),
    Probe("Error", "CREATE UNIQUE INDEX ON t (v)", "INSERT INTO t SELECT 2, 1, v FROM t"),
    Probe("Error", "ALTER TABLE t ADD FOREIGN KEY (v) REFERENCES p", "CREATE TABLE p (v text PRIMARY KEY)"),
    Probe("Error", "ANALYZE t", "CREATE STATISTICS s ON (v::int) FROM t"),
    Probe("Error", ARMED + "REINDEX TABLE t", "CREATE INDEX ON t (parse(v))"),
    Probe("Error", ARMED + "CLUSTER t USING i", "CREATE INDEX i ON t (parse(v))"),
    Probe("Error", "ALTER DOMAIN d ADD CHECK (VALUE::int > 0)", "CREATE DOMAIN d text; ALTER DOMAIN d OWNER TO app;"
                                                                "ALTER TABLE t ALTER v TYPE d"),
    Probe("Notice", "UPDATE t SET n = 1", "ALTER TABLE t ADD CHECK (shout(v))"),

    Probe("Statistics", "SELECT stavalues1::text, stavalues2::text FROM pg_statistic",
          "INSERT INTO t SELECT 2, 0, v FROM t; ANALYZE t"),
    Probe("Statistics", "SELECT most_common_vals::text FROM pg_stats", "INSERT INTO t SELECT 2, 0, v FROM t; ANALYZE t"),
    Probe("Statistics", "SELECT most_common_vals::text FROM pg_stats WHERE attname = 'g'",
          "INSERT INTO t SELECT 2, 0, v FROM t; ALTER TABLE t ADD g text GENERATED ALWAYS AS (v) STORED; ANALYZE t"),
    Probe("Statistics", "SELECT most_common_vals::text FROM pg_stats_ext",
          "INSERT INTO t SELECT 2, 0, v FROM t; CREATE STATISTICS s ON n, v FROM t; ANALYZE t"),
    Probe("Statistics", "SELECT most_common_vals::text FROM pg_stats_ext_exprs",
          "INSERT INTO t SELECT 2, 0, v FROM t; CREATE STATISTICS s ON (v || '') FROM t; ANALYZE t"),

    Probe("Function", "UPDATE t SET n = 1" + KEPT, "CREATE TRIGGER k BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION keep_row()"),
    Probe("Function", "DELETE FROM t" + KEPT, "CREATE TRIGGER k AFTER DELETE ON t REFERENCING OLD TABLE gone EXECUTE FUNCTION keep_rows()"),
    Probe("Function", "UPDATE t SET n = 1", "CREATE TRIGGER k AFTER UPDATE ON t1 FOR EACH ROW EXECUTE FUNCTION tell()", PARTITIONED),
    Probe("Function", "MERGE INTO t USING (SELECT 1 id) s ON t.id = s.id WHEN MATCHED THEN DELETE" + KEPT,
          "CREATE CONSTRAINT TRIGGER k AFTER DELETE ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION keep_row()"),
    Probe("Function", "UPDATE w SET n = 1" + KEPT, "CREATE VIEW w AS SELECT n FROM t; CREATE TRIGGER k BEFORE UPDATE ON t "
                                                   "FOR EACH ROW WHEN (keep(OLD.v) = '') EXECUTE FUNCTION tell()"),
    Probe("Function", "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1" + KEPT,
          "ALTER TABLE t ADD g text GENERATED ALWAYS AS (left(keep(v) || n::text, 1)) STORED"),
    Probe("Function", "DELETE FROM p" + KEPT, "CREATE TABLE p (n int PRIMARY KEY); INSERT INTO p VALUES (0);"
                                              "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES p ON DELETE CASCADE;"
                                              "CREATE TRIGGER k AFTER DELETE ON t FOR EACH ROW EXECUTE FUNCTION keep_row()"),
    Probe("Function", "UPDATE t SET n = 1" + KEPT, "ALTER TABLE t ADD CHECK (keep(v) <> '') NOT VALID"),
    Probe("Function", "UPDATE t SET n = 1" + KEPT, "ALTER TABLE t ADD CHECK (keep(t::text) <> '') NOT VALID"),
    Probe("Function", "UPDATE t SET n = 1 | SHOW probe.v", "ALTER TABLE t ADD CHECK (set_config('probe.v', v, false) <> '') NOT VALID",
          can_mask=False),  # The table's owner has chosen to copy the value.
    Probe("Function", "DELETE FROM t" + KEPT, "CREATE INDEX ON t (keep(v))"),
    Probe("Function", "REINDEX TABLE t" + KEPT, "CREATE INDEX ON t (keep(v))"),
    Probe("Function", "ANALYZE t" + KEPT, "CREATE STATISTICS s ON (keep(v)) FROM t"),
    Probe("Function", "ALTER TABLE t ADD CHECK (keep(v) <> '')" + KEPT),
    Probe("Function", "CREATE TABLE p (LIKE t) PARTITION BY RANGE (keep(v)) | "
                      "ALTER TABLE p ATTACH PARTITION t FOR VALUES FROM ('a') TO ('z')" + KEPT),
    Probe("Policy", "SELECT id FROM t", "CREATE POLICY p ON t USING (v::int > 0);"
                                        "ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY"),
    Probe("Policy", "SELECT id FROM t" + KEPT, "CREATE POLICY p ON t USING (keep(v) <> '');"
                                               "ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY"),
    Probe("Policy", "admin: ALTER TABLE t OWNER TO keeper | SELECT m FROM t",
          "ALTER TABLE t ADD m text; CREATE POLICY m ON t USING (aerolith.mask(m, v))", can_mask=False),
    Probe("Policy", "SELECT aerolith.expire_rows('t')" + KEPT,
          "ALTER TABLE t SET (ttl_expiration_expression = 'to_timestamp(1e10 + length(public.keep(v)))', "
          "ttl_pause = on)"),
    Probe("DerivedColumn", "ALTER TABLE t ALTER n TYPE text USING v | SELECT n FROM t"),
    Probe("DerivedColumn", "ALTER TABLE t ALTER n TYPE text USING v, DROP v | SELECT n FROM t"),
    Probe("DerivedColumn", "ALTER TABLE t ADD g text GENERATED ALWAYS AS (v) STORED | ALTER TABLE t ALTER g DROP EXPRESSION | "
                           "SELECT g FROM t"),
    Probe("DerivedColumn", "ALTER TABLE t ALTER v TYPE text USING keep(v)" + KEPT),
    Probe("DomainCheck", "ALTER DOMAIN d ADD CHECK (keep(VALUE) <> '')" + KEPT,
          "CREATE DOMAIN d text; ALTER DOMAIN d OWNER TO app; ALTER TABLE t ALTER v TYPE d"),
    Probe("DomainCheck", "ALTER DOMAIN d ADD CHECK (keep(VALUE) <> '') NOT VALID | admin: UPDATE t SET v = v || ''" + KEPT,
          "CREATE DOMAIN d text; ALTER DOMAIN d OWNER TO app; ALTER TABLE t ALTER v TYPE d"),
    Probe("Verification", ARMED + "SELECT aerolith.check_relation('t')", "ALTER TABLE t ADD CHECK (parse(v) > 0)"),
    Probe("Verification", ARMED + "SELECT bt_index_check('i')", "CREATE INDEX i ON t (parse(v))"),

    Probe("Copy", "admin: DROP TABLE t | UNDROP TABLE t | TABLE t"),
    Probe("Conflict", "admin: CREATE PUBLICATION p FOR TABLE t | "
                      "admin: SELECT pg_create_logical_replication_slot('{canary}', 'pgoutput') | "
                      "admin: CREATE SUBSCRIPTION s CONNECTION '{conninfo}' PUBLICATION p "
                      "WITH (create_slot = false, slot_name = {canary}, copy_data = false, disable_on_error) | "
                      "admin: INSERT INTO t SELECT 2, 0, v FROM t | SELECT local_row::text FROM aerolith.replication_conflicts",
          is_alone=True, repeats=True),
    # A masked column cannot be in a key.
    Probe("StorageKey", "ALTER TABLE t SPLIT AT VALUES ('{canary}') | "
                        "SELECT encode(start_key::bytea, 'escape') FROM aerolith.shards WHERE relation = 't'::regclass",
          table="CREATE TABLE t (id int, v text PRIMARY KEY)", can_mask=False, needs_cluster=True),
    # Only a superuser receives the entry, and no mask applies to one.
    Probe("Receipt", "admin: ALTER ROLE app SUPERUSER | SELECT aerolith.row_receipt('t', 1)::text | admin: ALTER ROLE app NOSUPERUSER",
          can_mask=False, needs_cluster=True),
]
numbers = itertools.count()


def received(app, admin, script):
    """Runs the statements of a probe, and returns all that app has received."""
    texts, start = [], ""
    for sql in script.split(" | "):
        if sql == "start":
            admin.execute("SELECT pg_sleep(0.01), clock_timestamp()::text, pg_sleep(0.01)")
            start = admin.fetchone()[1]
            continue
        sql = sql.replace("$start", start)
        if sql.startswith("admin: "):
            admin.execute(sql.removeprefix("admin: "))
            continue
        try:
            if sql.startswith("COPY"):
                app.copy_expert(sql, copied := io.StringIO())
                texts.append(copied.getvalue())
            else:
                app.execute(sql)
                rows = app.fetchall() if app.description else []
                texts += (str(bytes(value) if isinstance(value, memoryview) else value) for row in rows for value in row)
        except psycopg2.Error as error:
            assert error.pgcode not in (None, "XX000", "42601"), f"{sql}: {error}"
            texts.append(str(error))
    return " ".join(texts + app.connection.notices)


def make_database(server, name, settings):
    database = server.create_database(name)
    server.sql(f"GRANT ALL ON DATABASE {name} TO app", *(f"ALTER DATABASE {name} SET {each}" for each in settings))
    database.sql(DATABASE)
    return name


def find_fault(probe, is_masked, server, database):
    """Returns a description of what the probe has found, or None."""
    schema = f"s{next(numbers)}"
    canary, owner = f"canary{schema}x", "keeper" if is_masked else "app"
    with contextlib.closing(server.database(database).connect(options=f"-csearch_path={schema},public")) as first, \
            contextlib.closing(server.database(database, "app").connect(options=f"-csearch_path={schema},public")) as second:
        admin, app = first.cursor(), second.cursor()
        guard = "CREATE POLICY hide ON t USING (aerolith.mask(v, NULL))" if is_masked else "GRANT SELECT (v) ON t TO audited"
        admin.execute(f"""CREATE SCHEMA {schema} AUTHORIZATION {owner}; GRANT USAGE ON SCHEMA {schema} TO app;
            SET ROLE {owner}; {probe.table}; RESET ROLE; INSERT INTO t (id, v) VALUES (1, '{canary}'); {probe.setup};
            {guard}; GRANT ALL ON ALL TABLES IN SCHEMA {schema} TO app; GRANT MAINTAIN ON t TO app; DELETE FROM public.kept""")
        attack = probe.attack.format(canary=canary, conninfo=server.database(database).conninfo)
        admin.execute("SELECT clock_timestamp()")
        start, = admin.fetchone()
        output = received(app, admin, attack)
        if is_masked:
            return f"the masked role received {output[:300]!r}" if canary in output else None
        if probe.repeats:
            wait_until(lambda: canary in received(app, admin, attack.split(" | ")[-1]))
        elif canary not in output and canary.encode().hex() not in output:
            return f"the probe did not obtain the value: {output[:300]}"
        admin.execute(f"""SELECT array_agg(command) FROM aerolith.audit_log WHERE class = 'READ' AND 'app' IN (login, role)
                          AND time >= %s AND coalesce(object_name LIKE '{schema}.%%', true)""", [start])
        commands = admin.fetchone()[0] or []
        return None if COMMANDS[probe.exit] in commands else f"the READ records are {commands}"


def run_probes(server, probes, settings=()):
    shared = make_database(server, "shared", settings)
    faults = []
    for probe, is_masked in itertools.product(probes, (True, False)):
        if is_masked and not probe.can_mask:
            continue
        database = make_database(server, f"d{next(numbers)}", settings) if probe.is_alone else shared
        try:
            fault = find_fault(probe, is_masked, server, database)
        except psycopg2.Error as error:
            fault = f"the setup failed: {error}"
        if fault:
            faults.append(f"{probe.exit}: {probe.attack} [{probe.setup}]\n    {fault.strip()}")
    assert not faults, "\n".join(faults)


def admit_app(node):
    (node.data / "pg_hba.conf").write_text("local all all trust\n")
    node.sql("SELECT pg_reload_conf()")

    def admits_app():
        with contextlib.suppress(psycopg2.OperationalError):
            return node.database("postgres", "app").value("SELECT true")

    wait_until(admits_app)


def test_every_exit_has_a_probe(_):
    equal({probe.exit for probe in PROBES}, set(COMMANDS))


def test_one_node(node):
    run_probes(node, [probe for probe in PROBES if not probe.needs_cluster])


def test_node_without_the_rows(_):
    cluster = Cluster(2)
    cluster.sql(ROLES, "SELECT aerolith.label_node(1, 'region=rows')")
    admit_app(gateway := cluster.nodes[1])
    first = {probe.exit: probe for probe in reversed(PROBES)}
    run_probes(gateway, PROBES if os.environ.get("AEROLITH_ALL_PROBES") else first.values(),
               ["aerolith.default_placement = 'region=rows'"])
    equal(gateway.database("shared").sql("SELECT DISTINCT node FROM aerolith.row_places WHERE relation IS NOT NULL"), [(1,)])
    cluster.kill()


def test_no_record_without_a_disclosure(node):
    db = node.create_database("quiet")
    db.sql(DATABASE, PLAIN, "GRANT CREATE ON SCHEMA public TO app",
           "ALTER TABLE t ADD CHECK (v <> ''), ADD CHECK (keep(n::text) <> ''), ADD UNIQUE (n), OWNER TO app",
           "INSERT INTO t VALUES (1, 1, 'a'), (2, 2, 'b')", "GRANT SELECT (v) ON t TO audited")
    app = node.database("quiet", "app")
    app.sql("SELECT id, n FROM t", "UPDATE t SET n = n + 2", "CREATE INDEX ON t (v)", "ANALYZE VERBOSE t, t", "DELETE FROM t WHERE id = 9")
    app.fails("23505", "UPDATE t SET n = 0")
    app.fails("23514", "INSERT INTO t VALUES (3, 9, '')")
    equal(db.sql("SELECT command FROM aerolith.audit_log WHERE class = 'READ' AND login = 'app'"), [])


def test_incremental_view_cannot_pass_a_view_with_a_join(node):
    node.create_database("barrier").sql(
        DATABASE, PLAIN, "CREATE TABLE published (id int PRIMARY KEY)", "GRANT CREATE ON SCHEMA public TO keeper",
        "CREATE VIEW barrier WITH (security_barrier) AS SELECT t.* FROM t JOIN published USING (id)",
        "CREATE VIEW plain AS SELECT t.* FROM t JOIN published USING (id)", "CREATE VIEW nested AS TABLE barrier",
        "CREATE VIEW filtered WITH (security_barrier) AS SELECT * FROM t WHERE n > 0",
        "GRANT SELECT ON barrier, plain, nested, filtered TO keeper")
    db, create = node.database("barrier"), "SET ROLE keeper; CREATE MATERIALIZED VIEW {} WITH (incremental) AS SELECT {}".format
    for query in "keep(v) FROM barrier", "v::int FROM nested", "keep(v) FROM plain":
        db.fails("0A000", create("m", query))
    db.sql(create("a", "v FROM plain"), create("b", "keep(v) FROM filtered"))
    db.sql("GRANT SELECT ON t, published TO keeper", create("c", "keep(v) FROM barrier"), "RESET ROLE",
           "REVOKE SELECT ON t FROM keeper", "INSERT INTO t VALUES (1)")
    db.wait_for("SELECT error ~ 'cannot use view' FROM aerolith.incremental_views WHERE view = 'c'::regclass")


def test_incremental_view_passes_on_no_intermediate_rows(node):
    db = node.create_database("spooled")
    db.sql(DATABASE, PLAIN, "SET work_mem = '64kB'", "ALTER DATABASE spooled SET work_mem = '64kB'",
           "CREATE MATERIALIZED VIEW m WITH (incremental) AS SELECT keep(v) FROM t", "INSERT INTO t VALUES (0, 0, 'first')")
    db.wait_for("SELECT count(*) FROM m", 1)
    db.sql("BEGIN", "INSERT INTO t SELECT i, 0, repeat('canary', 200) || i FROM generate_series(1, 300) i",
           "DELETE FROM t", "INSERT INTO t VALUES (0, 0, 'last')", "COMMIT")
    db.wait_for("TABLE m", "last")
    equal(db.value("SELECT count(*) FROM kept WHERE v LIKE 'canary%'"), 0)


def test_error_of_an_incremental_view_is_recorded(node):
    db = node.create_database("failing")
    db.sql(PLAIN, "GRANT SELECT (v) ON t TO audited", "CREATE VIEW w AS TABLE t",
           "CREATE MATERIALIZED VIEW m WITH (incremental) AS SELECT v::int FROM w", "ALTER MATERIALIZED VIEW m OWNER TO app",
           "INSERT INTO t VALUES (1, 0, 'canary')")
    node.database("failing", "app").wait_for("SELECT error ~ 'canary' FROM aerolith.incremental_views")
    assert db.value("""SELECT count(*) FROM aerolith.audit_log WHERE command = 'ERROR' AND login = 'app'
                       AND object_name = 'public.t' AND statement ~ 'incremental_views'""") > 0
    db.sql("DROP MATERIALIZED VIEW m")


def test_statistics_do_not_outlast_the_mask_of_a_partition(node):
    db = node.create_database("sampled")
    for removal in "DROP TABLE t1", "ALTER TABLE t DETACH PARTITION t1":
        db.sql(PARTITIONED, "INSERT INTO t VALUES (1, 0, 'canary'), (2, 0, 'canary')",
               "CREATE POLICY hide ON t1 USING (aerolith.mask(v, NULL))", "ANALYZE t", removal)
        equal(node.database("sampled", "app").sql("SELECT attname FROM pg_stats WHERE tablename = 't' ORDER BY 1"), [("id",), ("n",)])
        db.sql("DROP TABLE IF EXISTS t, t1")


def test_copy_of_a_database_stays_masked_and_audited(node):
    node.sql("CREATE ROLE copier LOGIN CREATEDB IN ROLE pg_read_all_data")
    node.create_database("origin").sql(PLAIN, "INSERT INTO t VALUES (1, 0, 'canary')",
                                       "CREATE POLICY hide ON t USING (aerolith.mask(v, NULL))")
    node.sql("ALTER DATABASE origin OWNER TO copier", "ALTER DATABASE origin SET pgaudit.log = 'read'")
    copier = node.database("postgres", "copier")
    copier.sql("CREATE DATABASE copied TEMPLATE origin")
    equal(node.database("copied", "copier").sql("SELECT v FROM t"), [(None,)])
    equal(node.database("copied").sql("SELECT object_name FROM aerolith.audit_log WHERE login = 'copier'"), [("public.t",)])
    node.sql("ALTER ROLE copier IN DATABASE origin SET pgaudit.log = 'all'")
    copier.fails("42501", "CREATE DATABASE again TEMPLATE origin")


def test_audit_role_cannot_be_lost(node):
    node.sql("CREATE ROLE manager LOGIN CREATEROLE", "CREATE ROLE marker",
             "GRANT audited, marker TO manager WITH ADMIN OPTION",
             "ALTER ROLE keeper SET pgaudit.role = marker", PLAIN)
    for role in "audited", "marker":
        node.database("postgres", "manager").fails("55006", f"ALTER ROLE {role} RENAME TO x")
        node.fails("55006", f"ALTER ROLE {role} RENAME TO x")
    node.database("postgres", "manager").fails("55006", "DROP ROLE marker")
    node.sql("SET pgaudit.role = missing", "SELECT n FROM t")
    equal(node.sql("SELECT columns FROM aerolith.audit_log WHERE class = 'READ' AND object_name = 'public.t'"), [(["n"],)])


def test_api_tokens_are_recorded(node):
    node.sql("SELECT aerolith.create_api_token('app', 'a'), aerolith.revoke_api_token('app', 'a')")
    equal(node.value("SELECT count(*) FROM aerolith.audit_log WHERE command LIKE '% API TOKEN'"), 2)


def test_padding_does_not_hide_a_statement(node):
    db = node.create_database("padded")
    db.sql(PLAIN, "GRANT SELECT ON t TO audited")
    padding = "x" * 300000
    for text in f"/* {padding} */", f"-- {padding}\n", " " * len(padding), f"'{padding}',", f"$a${padding}$a$,", r"'\',", r"E'\'',":
        for statement in f"SELECT {text} v FROM t", f"DO $$BEGIN PERFORM {text} v FROM t; END$$":
            db.sql(statement)
            shown = db.value("SELECT concat(statement, nested_statement) FROM aerolith.audit_log ORDER BY position DESC LIMIT 1")
            assert shown.endswith(" v FROM t") and "xx" not in shown, (statement[:30], shown)


server = Node()
server.sql(ROLES)
admit_app(server)
run_tests(server)

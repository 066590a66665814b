"""Subscriptions of AerolithDB to a PostgreSQL publisher."""

import contextlib
import threading

from servers import PG_BIN, Cluster, Node, Postgres, equal, run, run_tests, wait_until

READY = "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel"


class Pair:
    """A publisher's and a subscriber's database with the same tables. The subscription is named after them."""

    def __init__(self, postgres, node, name, schema):
        self.name = name
        self.source, self.target = postgres.create_database(name), node.create_database(name)
        self.source.sql(schema)
        self.target.sql(schema)

    def subscribe(self, tables="ALL TABLES", options="", wait=True):
        self.source.sql(f"CREATE PUBLICATION p FOR {tables}")
        self.target.sql(f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.source.conninfo}' PUBLICATION p {options}")
        if wait:
            self.target.wait_for(READY)

    def alter(self, action):
        self.target.sql(f"ALTER SUBSCRIPTION {self.name} {action}")

    @contextlib.contextmanager
    def backlog(self):
        self.alter("DISABLE")
        yield
        self.alter("ENABLE")

    def converge(self, *tables):
        for table in tables:
            query = f"SELECT md5(r::text), left(r::text, 40) FROM {table} r ORDER BY 1"
            self.target.wait_for(query, self.source.sql(query))

    def wait_for_error(self, text):
        self.target.wait_for(f"SELECT last_error ~ '{text}' FROM aerolith.subscriptions WHERE subname = '{self.name}'")

    def drop(self):
        self.target.sql(f"DROP SUBSCRIPTION {self.name}")
        equal(self.source.value(f"SELECT count(*) FROM pg_replication_slots WHERE slot_name = '{self.name}'"), 0)


def test_tables_and_types(postgres, node):
    pair = Pair(postgres, node, "kinds", """
        CREATE EXTENSION ltree; CREATE TYPE mood AS ENUM ('a', 'b'); CREATE TYPE two AS (x int, y text);
        CREATE DOMAIN small AS int NOT NULL CHECK (VALUE < 999); CREATE DOMAIN wrapped AS two;
        CREATE TABLE plain (id int PRIMARY KEY, v small, m mood DEFAULT 'b', "C c" char(3) DEFAULT 'é', n numeric(5, 2)
            DEFAULT 1, t timestamptz DEFAULT now(), j jsonb DEFAULT '[1]', b bytea DEFAULT '\\x00', f float8 DEFAULT 0.1,
            g int GENERATED ALWAYS AS (v * 2) STORED, i int GENERATED ALWAYS AS IDENTITY, x bit(2) DEFAULT '10');
        CREATE TABLE nested (id int PRIMARY KEY, v int, a int[] DEFAULT '{{1},{2}}', c two DEFAULT '(1,)');
        CREATE TABLE domained (id int PRIMARY KEY, v int, c wrapped DEFAULT '(1,x)');
        CREATE TABLE keyless (id int, v numeric, j json DEFAULT '{}', n text); ALTER TABLE keyless REPLICA IDENTITY FULL;
        CREATE TABLE indexed (id int NOT NULL, v int UNIQUE DEFERRABLE, l ltree NOT NULL DEFAULT 'a.b', big text);
        CREATE UNIQUE INDEX key ON indexed (l, id);
        ALTER TABLE indexed REPLICA IDENTITY USING INDEX key, ALTER big SET STORAGE EXTERNAL;
        CREATE TABLE parts (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (15); CREATE TABLE high PARTITION OF parts DEFAULT""")
    tables = "plain", "nested", "domained", "keyless", "indexed", "parts"

    def everywhere(*statements):
        pair.source.sql(*(statement.format(table) for statement in statements for table in tables))

    everywhere("INSERT INTO {} (id, v) SELECT g, g FROM generate_series(1, 10) g")
    pair.subscribe("ALL TABLES WITH (publish_via_partition_root)")
    pair.converge(*tables)
    with pair.backlog():
        pair.source.sql("UPDATE indexed SET big = repeat('x', 9000) WHERE id < 4",
                        "INSERT INTO keyless VALUES (0, 1.0), (0, 1.00), (0, 1.00), (0, 1.000)",
                        "DELETE FROM keyless WHERE ctid = (SELECT min(ctid) FROM keyless WHERE v::text = '1.00')")
        everywhere("INSERT INTO {} (id, v) SELECT g, g FROM generate_series(11, 30) g", "UPDATE {} SET v = v + 1",
                   "UPDATE {} SET v = v + 1", "UPDATE {} SET id = 99 WHERE id = 2", "DELETE FROM {} WHERE id % 4 = 1")
    pair.converge(*tables)
    pair.source.sql("INSERT INTO parts VALUES (500, 1); TRUNCATE parts, plain; INSERT INTO parts VALUES (500, 2)")
    for side in pair.target, pair.source:
        side.sql("ALTER TABLE nested ADD extra text")
    pair.source.sql("UPDATE nested SET extra = 'new'")
    pair.converge(*tables)
    equal(pair.target.sql("TABLE aerolith.replication_conflicts"), [])
    node.fails("55006", "DROP DATABASE kinds")
    pair.drop()


def test_temporal_replica_identity(postgres, node):
    pair = Pair(postgres, node, "temporal", "CREATE TABLE t (id int4range NOT NULL, d int4range NOT NULL, v int)")
    pair.source.sql("ALTER TABLE t ADD PRIMARY KEY (id, d)",
                    "INSERT INTO t SELECT '[1,2)', int4range(g, g + 1), g FROM generate_series(1, 3) g")
    pair.target.sql("ALTER TABLE t ADD CONSTRAINT k UNIQUE (id, d WITHOUT OVERLAPS)",
                    "ALTER TABLE t REPLICA IDENTITY USING INDEX k")
    pair.subscribe()
    pair.source.sql("UPDATE t SET d = '[7,9)' WHERE v = 2", "DELETE FROM t WHERE v = 3")
    pair.converge("t")
    pair.drop()


def test_temporal_publisher_with_failover(_, node):
    publisher = Node()
    pair = Pair(publisher, node, "periods",
                "CREATE TABLE t (id int4range, d int4range, v int, PRIMARY KEY (id, d WITHOUT OVERLAPS))")
    pair.subscribe(options="WITH (failover = true)")
    pair.target.fails("55000", "ALTER SUBSCRIPTION periods SET (failover = false)")
    with pair.backlog():
        pair.alter("SET (failover = false)")
    pair.source.sql("INSERT INTO t SELECT '[1,2)', int4range(g, g + 1), g FROM generate_series(1, 3) g",
                    "UPDATE t SET d = '[7,9)' WHERE v = 2", "DELETE FROM t WHERE v = 3")
    pair.converge("t")
    pair.drop()
    publisher.kill()


def test_newer_options_in_dumps(postgres, node):
    pair = Pair(postgres, node, "newer", "CREATE TABLE t (id int PRIMARY KEY)")
    pair.source.sql("CREATE PUBLICATION p FOR TABLE t; INSERT INTO t VALUES (1)",
                    "SELECT pg_create_logical_replication_slot('newer', 'pgoutput')")
    pair.target.sql("CREATE ROLE eve; ALTER TABLE t OWNER TO eve, ADD who text DEFAULT current_user")
    create = f"CREATE SUBSCRIPTION newer CONNECTION '{pair.source.conninfo}' PUBLICATION p WITH "
    pair.target.fails("0A000", create + "(two_phase)")
    if int(pair.source.value("SHOW server_version_num")) < 170000:
        pair.target.fails("0A000", create + "(failover)")
    pair.target.sql(create + "(connect = false, two_phase = on, run_as_owner = true, failover = true)")
    dump = run(PG_BIN / "pg_dump", "-s", pair.target.conninfo)
    [dumped] = [line for line in dump.splitlines() if line.startswith("CREATE SUBSCRIPTION")]
    assert "aerolith_failover=true" in dumped, dumped
    pair.target.sql("ALTER SUBSCRIPTION newer SET (slot_name = NONE)", "DROP SUBSCRIPTION newer", dumped)
    pair.target.fails("0A000", "ALTER SUBSCRIPTION newer ENABLE")
    for action in "SET (two_phase = false)", "ENABLE", "REFRESH PUBLICATION":
        pair.alter(action)
    pair.target.wait_for(READY)
    pair.source.sql("INSERT INTO t VALUES (2)")
    pair.target.wait_for("SELECT count(*) = 2 FROM t WHERE who = current_user")
    pair.drop()


def test_copy_of_generated_columns(_, node):
    """AerolithDB is the publisher here, because PostgreSQL 15 lacks publish_generated_columns."""
    publisher = Node()
    for mode, expected in ("none", -1), ("stored", 6):
        pair = Pair(publisher, node, f"generated_{mode}", "CREATE TABLE t (id int PRIMARY KEY)")
        pair.source.sql("ALTER TABLE t ADD g int GENERATED ALWAYS AS (id * 2) STORED", "INSERT INTO t VALUES (3)")
        pair.target.sql("ALTER TABLE t ADD g int DEFAULT -1")
        pair.subscribe(f"TABLE t WITH (publish_generated_columns = {mode})")
        equal(pair.target.value("SELECT g FROM t"), expected)
        pair.drop()
    publisher.kill()


def test_filters_refresh_and_origins(postgres, node):
    pair = Pair(postgres, node, "filters", "CREATE TABLE t (id int PRIMARY KEY, v int DEFAULT 7); CREATE TABLE u (id int UNIQUE)")
    pair.source.sql("INSERT INTO t VALUES (1, 1), (2, 2)", "INSERT INTO u VALUES (1)")
    # PostgreSQL cannot decode a pending change that is older than one of the requested publications.
    pair.source.sql("CREATE PUBLICATION q FOR TABLE u")
    pair.subscribe("TABLE t (id) WHERE (id > 1)", "WITH (origin = none)")
    pair.source.sql("SELECT pg_replication_origin_create('o')", "SELECT pg_replication_origin_session_setup('o')",
                    "INSERT INTO t VALUES (3, 3)")
    # A failing copy is retried, and the other tables keep replicating.
    pair.target.sql("INSERT INTO u VALUES (1)")
    pair.alter("ADD PUBLICATION q")
    pair.wait_for_error("duplicate key")
    pair.source.sql("INSERT INTO u VALUES (2)", "INSERT INTO t VALUES (4, 4)")
    pair.target.wait_for("TABLE t ORDER BY 1", [(2, 7), (4, 7)])
    pair.target.sql("DELETE FROM u")
    pair.converge("u")
    pair.alter("DROP PUBLICATION p")
    pair.target.wait_for("SELECT srrelid::regclass::text, srsubstate FROM pg_subscription_rel", [("u", "r")])
    pair.drop()


def test_errors_and_skip(postgres, node):
    pair = Pair(postgres, node, "errors", "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (0)")
    pair.subscribe(options="WITH (disable_on_error, copy_data = false)")
    pair.target.sql("UPDATE t SET id = 6, v = 'local'")
    with pair.backlog():
        pair.source.sql("DELETE FROM t", *(f"INSERT INTO t VALUES ({i}, 'remote')" for i in range(1, 10)))
    pair.target.wait_for("SELECT NOT subenabled FROM pg_subscription")
    equal(pair.target.value("SELECT count(*) FROM t"), 6)
    equal(pair.target.sql("SELECT conflict, resolution, local_row->>'v', remote_row->>'v' "
                          "FROM aerolith.replication_conflicts ORDER BY id"),
          [("delete_missing", "keep_local", None, None), ("insert_exists", "stop", "local", "remote")])
    assert pair.target.value("SELECT apply_error_count FROM pg_stat_subscription_stats") > 0
    equal(pair.target.value("SELECT pg_stat_reset_subscription_stats(NULL)",
                            "SELECT apply_error_count FROM pg_stat_subscription_stats"), 0)
    pair.alter(f"SKIP (lsn = '{pair.target.value('SELECT last_error_lsn FROM aerolith.subscriptions')}')")
    pair.alter("ENABLE")
    pair.target.wait_for("SELECT count(*) FROM t", 9)
    equal(pair.target.value("SELECT subskiplsn FROM pg_subscription"), "0/0")
    pair.target.wait_for("SELECT last_error IS NULL AND lag = '0' FROM aerolith.subscriptions")
    pair.target.wait_for("SELECT pid > 0 AND latest_end_lsn > '0/0' FROM pg_stat_subscription")
    equal(pair.target.value("SELECT count(*) FROM aerolith.node_metrics WHERE name = 'subscription_lag'"), 1)
    node.sql(f"PAUSE JOB {node.value('SELECT job FROM aerolith.subscriptions')}")
    node.wait_for("SELECT pid IS NULL FROM pg_stat_subscription")
    pair.drop()


def test_code_runs_as_the_table_owner(postgres, node):
    pair = Pair(postgres, node, "owners", "CREATE TABLE t (id int PRIMARY KEY)")
    pair.target.sql("CREATE ROLE ann; GRANT CREATE ON SCHEMA public TO ann; ALTER TABLE t OWNER TO ann; SET ROLE ann", """
        CREATE TABLE seen (name text, who text); CREATE TABLE parent (id int PRIMARY KEY);
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
            IF new.id = 3 THEN RESET SESSION AUTHORIZATION; END IF;
            INSERT INTO public.seen VALUES (TG_NAME, current_user); RETURN new; END$$;
        CREATE TRIGGER ordinary BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION note();
        CREATE TRIGGER whole AFTER INSERT ON t EXECUTE FUNCTION note();
        CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
        CREATE RULE never AS ON INSERT TO t DO INSTEAD NOTHING;
        ALTER TABLE t ADD who text DEFAULT current_user, ADD FOREIGN KEY (id) REFERENCES parent,
            ENABLE REPLICA TRIGGER late, ENABLE ALWAYS TRIGGER whole, ENABLE ALWAYS RULE never""")
    pair.source.sql("INSERT INTO t VALUES (1)")
    pair.subscribe()
    pair.source.sql("INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)")
    pair.wait_for_error("security-restricted")
    equal(pair.target.sql("TABLE t ORDER BY 1"), [(1, "ann"), (2, "ann")])
    equal(pair.target.sql("TABLE seen ORDER BY 1"), [("late", "ann"), ("late", "ann"), ("whole", "ann")])
    pair.drop()


def test_privileges_and_row_security(postgres, node):
    pair = Pair(postgres, node, "secured", "CREATE SCHEMA s; CREATE TABLE s.t (id int PRIMARY KEY)")
    pair.target.sql("CREATE ROLE cleo; CREATE ROLE dan IN ROLE pg_create_subscription",
                    "ALTER TABLE s.t OWNER TO cleo, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
                    "REVOKE ALL ON s.t FROM cleo")
    pair.source.sql("INSERT INTO s.t VALUES (1)")
    pair.subscribe(options="WITH (password_required = false)")
    for statement in "UPDATE s.t SET id = 2", "TRUNCATE s.t":
        pair.source.sql(statement)
        pair.converge("s.t")
    pair.alter("OWNER TO dan")
    pair.source.sql("INSERT INTO s.t VALUES (3)")
    pair.wait_for_error("cannot SET ROLE")
    node.sql("GRANT cleo TO dan")
    pair.wait_for_error("row-level security")
    node.sql("ALTER ROLE dan BYPASSRLS")
    pair.converge("s.t")
    pair.drop()


def test_passwords_and_dump(postgres, node):
    create = "CREATE SUBSCRIPTION hidden CONNECTION '{}' PUBLICATION p".format
    secret = postgres.conninfo + " password=sesame"
    node.sql("CREATE ROLE bob; GRANT CREATE ON DATABASE postgres TO bob")
    node.fails("42501", "SET ROLE bob", create(secret))
    node.sql("GRANT pg_create_subscription TO bob")
    node.fails("2F003", "SET ROLE bob", create(secret))  # The publisher does not request the password.
    node.fails("42501", "SET ROLE bob", create(secret + " passfile=/x"))
    node.fails("42501", "SET ROLE bob", create(secret) + " WITH (password_required = false)")
    node.fails("42601", create(secret).replace("' P", " P"))
    node.fails("42601", create("password=open sesame"))
    node.fails("25001", f"DO $$BEGIN {create(secret)}; END$$")
    with contextlib.closing(node.connect()) as session:
        session.cursor().execute("SET log_statement = ddl")
        session.cursor().execute(create(secret))
        shown = str(node.sql("SELECT query FROM pg_stat_activity")) + str(node.sql("TABLE aerolith.jobs"))
    shown += str(node.sql("CREATE EXTENSION pg_stat_statements", "SELECT query FROM pg_stat_statements"))
    wait_until(lambda: "statement: CREATE SUBSCRIPTION" in node.log.read_text())
    for text in shown, node.log.read_text():
        assert "<hidden>" in text and "sesame" not in text, text
    node.fails("42501", "SET ROLE bob", "SELECT subconninfo FROM pg_subscription")
    node.sql("COMMENT ON SUBSCRIPTION hidden IS 'remark'")
    assert "hidden" in run(PG_BIN / "psql", "-X", node.conninfo, "-c", r"\dRs+")
    dump = run(PG_BIN / "pg_dump", "-s", node.conninfo)
    assert create(secret) in dump and "remark" in dump, dump
    node.sql("DROP SUBSCRIPTION hidden")


def check_exactly_once(pair, interrupt):
    """Copies and applies while the publisher writes. The table has no key, so a repeated transaction would show."""
    stops = threading.Event()

    def write():
        while not stops.wait(0.01):
            pair.source.sql(*["INSERT INTO t VALUES (nextval('s'))"] * 5)

    pair.source.sql("CREATE SEQUENCE s")
    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    pair.subscribe(wait=False)
    for _ in range(2):
        pair.target.wait_for(f"SELECT count(*) > {pair.source.value('SELECT count(*) FROM t')} FROM t")
        interrupt()
    stops.set()
    writer.join()
    pair.converge("t")


def test_crashes(postgres, node):
    pair = Pair(postgres, node, "crashes", "CREATE TABLE t (id int, filler text)")
    check_exactly_once(pair, lambda: (node.kill(), node.start()))
    postgres.stop()
    postgres.start()
    # Larger than the receive buffer.
    pair.source.sql("INSERT INTO t SELECT g, repeat('x', 50000) FROM generate_series(1, 100) g")
    pair.converge("t")
    pair.drop()


def test_sequences(_, node):
    cluster = Cluster(6)
    pair = Pair(node, cluster, "sequences", """CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY);
                CREATE SCHEMA "a b"; CREATE SEQUENCE "a b".down INCREMENT -3; CREATE SEQUENCE unused""")
    source, target = pair.source, pair.target
    states = """SELECT c.oid::regclass::text, last_value, is_called FROM pg_class c, pg_get_sequence_data(c.oid)
                WHERE relkind = 'S' ORDER BY 1"""
    source.sql("INSERT INTO t SELECT FROM generate_series(1, 50)", """SELECT nextval('"a b".down') FROM t""")
    pair.subscribe("ALL SEQUENCES, ALL TABLES")
    equal(target.sql(states), source.sql(states))
    source.sql("INSERT INTO t SELECT FROM generate_series(1, 50)", """SELECT setval('"a b".down', -4)""")
    pair.converge("t")
    before = target.sql(states)

    # A failure changes no sequence.
    refresh = "ALTER SUBSCRIPTION sequences REFRESH SEQUENCES"
    source.sql("CREATE SEQUENCE later START 5")
    target.fails("42P01", refresh)
    target.sql("CREATE SEQUENCE later")
    target.fails("55000", refresh)
    target.sql("DROP SEQUENCE later")
    equal(target.sql(states), before)
    target.sql("CREATE SEQUENCE later START 5", refresh)
    equal(target.sql(states), source.sql(states))
    next_ids = [each.database("sequences").value("SELECT nextval('t_id_seq')") for each in cluster.nodes]
    assert min(next_ids) > 100 and len(set(next_ids)) == 6, next_ids

    # The subscription's owner changes only the sequences of the roles that it can become.
    target.sql("CREATE ROLE copier IN ROLE pg_create_subscription", "ALTER SUBSCRIPTION sequences SET (password_required = false)",
               "ALTER SUBSCRIPTION sequences OWNER TO copier")
    assert "cannot SET ROLE" in target.fails("42501", refresh)
    pair.drop()
    cluster.kill()

    source.sql("COMMENT ON PUBLICATION p IS 'everything'", "CREATE ROLE publisher", "GRANT CREATE ON DATABASE sequences TO publisher")
    restored = node.create_database("sequences_restored")
    run(PG_BIN / "psql", "-X", "-v", "ON_ERROR_STOP=1", restored.conninfo, input=run(PG_BIN / "pg_dump", source.conninfo))
    published = "SELECT s.*, obj_description(p.oid, 'pg_publication') FROM pg_publication_sequences s NATURAL JOIN pg_publication p ORDER BY 3"
    equal((len(source.sql(published)), restored.sql(published)), (4, source.sql(published)))
    source.fails("42501", "SET ROLE publisher", "CREATE PUBLICATION q FOR ALL SEQUENCES")
    source.fails("42501", "SET ROLE publisher", "CREATE PUBLICATION q", "COMMENT ON PUBLICATION q IS '/*aerolith:all_sequences*/'")


def test_failover(postgres, _):
    cluster = Cluster()

    def replace_leader():
        leader = cluster.leader()
        leader.kill()
        cluster.leader()
        leader.start()

    check_exactly_once(Pair(postgres, cluster, "failover", "CREATE TABLE t (id int)"), replace_leader)
    cluster.kill()


subscriber = Node()
subscriber.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = '200ms'", "SELECT pg_reload_conf()")
run_tests(Postgres(), subscriber)

"""Compares postgres_fdw with that of PostgreSQL. The remote tables are once in PostgreSQL, and once in AerolithDB."""
import contextlib
import io
import os
import random

import psycopg2

from servers import WORK, Cluster, Node, Postgres, equal, run_tests

REMOTE_SCHEMA = """
    CREATE TYPE mood AS ENUM ('sad', 'glad');
    CREATE TABLE orders (id int PRIMARY KEY, customer int, total numeric(8, 2) CHECK (total >= 0), "Note" varchar(12),
                         day date DEFAULT '2020-01-01', mood mood, tags int[], code char(3) COLLATE "en-x-icu");
    INSERT INTO orders SELECT i, nullif(i % 23, 0), i % 17 * 1.25, nullif(chr(65 + i % 3 * 16) || i % 7, 'A0'),
        date '2020-01-01' + i % 40, (ARRAY['sad', 'glad', NULL])[1 + i % 3]::mood, ARRAY[i % 2, i % 5], chr(65 + i % 3 * 16)
        FROM generate_series(1, 300) i;
    CREATE TABLE customers (id int PRIMARY KEY, name text NOT NULL, region int, twice int GENERATED ALWAYS AS (id * 2) STORED);
    INSERT INTO customers SELECT i, 'it''s \\' || i, nullif(i % 4, 0) FROM generate_series(3, 26) i;
    CREATE TABLE parts (k int, v text) PARTITION BY LIST (k);
    CREATE TABLE part1 PARTITION OF parts FOR VALUES IN (1);
    CREATE TABLE part2 PARTITION OF parts FOR VALUES IN (2);
    INSERT INTO parts VALUES (1, 'one'), (2, 'two');
    CREATE TABLE log (n int, word text);
    CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF new.n = 13 THEN RETURN NULL; END IF; new.word := upper(new.word); RETURN new; END $$;
    CREATE TRIGGER shout BEFORE INSERT OR UPDATE ON log FOR EACH ROW EXECUTE FUNCTION shout();
    CREATE VIEW cheap AS SELECT id, total FROM orders WHERE total < 2"""
LOCAL_SCHEMA = """
    CREATE EXTENSION postgres_fdw;
    CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '{host}', port '{port}', dbname '{name}');
    CREATE USER MAPPING FOR postgres SERVER far OPTIONS (user 'postgres');
    CREATE FOREIGN TABLE orders (id int, customer int, total numeric(8, 2), note varchar(12) OPTIONS (column_name 'Note'),
                                 day date, mood text, tags int[], code char(3)) SERVER far;
    IMPORT FOREIGN SCHEMA public EXCEPT (orders) FROM SERVER far INTO public;
    CREATE TABLE regions AS SELECT i AS id, 'r' || i AS name FROM generate_series(1, 3) i;
    CREATE FUNCTION here(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN $1; END'"""


def linked(near, far, name):
    """Returns a database of `near` with foreign tables, and the database of `far` that has their rows."""
    remote, local = far.create_database(f"{name}_far"), near.create_database(name)
    remote.sql(REMOTE_SCHEMA)
    local.sql(LOCAL_SCHEMA.format(host=WORK, port=far.port, name=f"{name}_far"))
    return local, remote


def outcome(cursor, statement):
    try:
        if statement.startswith("COPY"):
            cursor.copy_expert(statement, io.StringIO("1\tcopied\n13\tskipped\n2\t\\N\n"))
        else:
            cursor.execute(statement)
    except psycopg2.Error as error:
        return error.pgcode
    rows = cursor.fetchall() if cursor.description else []
    return cursor.statusmessage, rows if "ORDER BY" in statement else sorted(rows, key=repr)


def compare(oracle, databases, statements):
    with contextlib.ExitStack() as stack:
        cursors = [stack.enter_context(contextlib.closing(each.connect())).cursor() for each in (oracle, *databases)]
        for statement in statements:
            expected, *actual = (outcome(cursor, statement) for cursor in cursors)
            for number, each in enumerate(actual):
                assert each == expected, f"{statement}\n expected {expected}\n but database {number} returned {each}"


def transferred(database, query):
    def count(node):
        assert "Filter" not in node, node  # it would hide rows
        own = node["Actual Rows"] * node["Actual Loops"] if node["Node Type"] == "Foreign Scan" else 0
        return own + sum(map(count, node.get("Plans", [])))

    return count(database.value(f"EXPLAIN (ANALYZE, FORMAT json) {query}")[0]["Plan"])


def random_query(rng):
    def condition(*tables):
        n = rng.randrange(25)
        forms = {"o": [f"o.id % 7 = {n % 7}", f"o.customer IN ({n}, 3, NULL)", f"o.total > {n}.5", "o.note LIKE 'Q%'",
                       "o.note IS NULL", f"o.day < date '2020-01-01' + {n}", "o.mood = 'glad'", f"{n % 5} = ANY (o.tags)",
                       f"here(o.id) < {n * 9}", f"o.customer IS DISTINCT FROM {n}", "o.note < 'a'", "o.code = 'a'",
                       f"coalesce(nullif(o.customer, {n}), -1) < 5", f"o.customer = (SELECT max(id) + {n} FROM regions)",
                       f"CASE WHEN o.total = 0 THEN NULL ELSE {n} / o.total END > 1", "(o.total > 9) IS NOT TRUE",
                       f"{rng.choice(['', 'NOT '])}EXISTS (SELECT FROM customers k WHERE k.id = o.customer AND k.region = 2)",
                       "o.customer NOT IN (SELECT id FROM customers WHERE region = 1)", "o.day < current_date - 1"],
                 "c": [f"c.region = {n % 4}", "c.region IS NULL", f"c.name <> 'it''s \\{n}'", f"here(c.id) > {n}",
                       f"greatest(c.id, c.twice) > {n}", "(SELECT count(*) FROM orders p WHERE p.customer = c.id) > 12"]}
        first, second = (rng.choice(forms[rng.choice(tables)]) for _ in range(2))
        return rng.choice([first, first, f"{first} AND {second}", f"({first} OR {second})", f"NOT ({first})", "true"])

    kind = rng.choice(["", "", "JOIN", "JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"])
    tables = ("o", "c") if kind else ("o",)
    source = rng.choice(["orders o", f"(SELECT *, 1 AS one FROM orders o WHERE {condition('o')}) o"])
    if kind:
        right = rng.choice(["customers c", f"(SELECT id, name, coalesce(region, 9) AS region, twice FROM customers c "
                                           f"WHERE {condition('c')}) c"])
        source += f" {kind} {right} ON c.id = o.customer AND {'true' if kind == 'FULL JOIN' else condition(*tables)}"
        source += rng.choice(["", "", " LEFT JOIN regions r ON r.id = c.region"])
    rest = f"FROM {source} WHERE {condition(*tables)}"
    key = rng.choice(["o.customer", "o.note", "o.id % 3", "c.region" if kind else "o.day"])
    aggregates = ", ".join(rng.sample(["count(*)", "sum(o.total)", "count(DISTINCT o.customer)", "min(o.note)", "avg(o.id)",
                                       "max(o.day) FILTER (WHERE o.id < 99)", "sum(here(o.id))",
                                       "string_agg(o.note, ',' ORDER  BY o.note DESC)"], 2))
    order = f"o.id {rng.choice(['', 'DESC'])}{', c.id' if kind else ''}"
    return rng.choice([f"SELECT o.id, o.tags, {key} {rest}", f"SELECT {aggregates} {rest}",
                       f"SELECT {key}, {aggregates} {rest} GROUP BY 1 HAVING count(*) > {rng.randrange(4)}",
                       f"SELECT {key}, {aggregates} {rest} GROUP BY 1 ORDER BY 1 NULLS FIRST LIMIT 3",
                       f"SELECT o.id, o.total * 2 {rest} ORDER BY {key}, {order} LIMIT 5 OFFSET {rng.randrange(3)}"])


def test_queries(postgres, node):
    name = f"reads{node.port}"
    oracle, _ = linked(postgres, postgres, name)
    databases = [linked(node, far, f"{name}_{far.port}")[0] for far in (postgres, node)]
    seed = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
    print("seed", seed)
    rng = random.Random(seed)
    compare(oracle, databases, [random_query(rng) for _ in range(80)] + [
        """SELECT attrelid::regclass::text, attname, format_type(atttypid, atttypmod), attnotnull, attgenerated, attfdwoptions
           FROM pg_attribute JOIN pg_foreign_table ON ftrelid = attrelid WHERE attnum > 0""",
        "SELECT tableoid::regclass::text, o FROM orders o WHERE id = 7", "SELECT count(*) FROM cheap",
        "PREPARE one (int, text) AS SELECT id FROM orders WHERE id < $1 AND mood = $2", "EXECUTE one (9, 'sad')",
        "EXECUTE one (NULL, 'sad')", "SELECT r.id, o.id FROM regions r, LATERAL (SELECT id FROM orders "
        "WHERE customer = r.id ORDER BY id DESC LIMIT 2) o ORDER BY 1, 2", "SELECT 1 / (id - 7) FROM orders WHERE id = 7",
        "DECLARE k CURSOR WITH HOLD FOR SELECT * FROM cheap WHERE id = 17", "FETCH k",
        "IMPORT FOREIGN SCHEMA absent FROM SERVER far INTO public"])
    grouped = "SELECT c.region, sum(o.total) FROM orders o JOIN customers c ON c.id = o.customer GROUP BY 1"
    for query, rows in [("SELECT * FROM orders WHERE id = 7", 1), (grouped, 4), (f"{grouped} HAVING count(*) > 999", 0),
                        ("SELECT * FROM orders ORDER BY total, id LIMIT 3 OFFSET 9", 3), ("SELECT count(*) FROM orders", 1),
                        ("SELECT here(id) FROM orders WHERE day < current_date AND id < 9", 8)]:
        equal([transferred(each, query) for each in databases], [rows, rows])
    # The remote collation would sort 'a' before 'Q'.
    equal(databases[0].sql("SELECT max(code), count(*) FILTER (WHERE code > 'Q') FROM orders"), [("a  ", 100)])


WRITES = """
    INSERT INTO log VALUES (1, 'a'), (13, 'skipped'), (2, NULL) RETURNING *, tableoid::regclass::text
    INSERT INTO log SELECT n + 10, word FROM log
    COPY log FROM STDIN
    INSERT INTO customers (id, name) VALUES (3, 'again'), (40, 'new') ON CONFLICT DO NOTHING RETURNING *
    INSERT INTO customers (id, name) VALUES (41, 'lost'), (3, 'again')
    INSERT INTO customers (id, name) VALUES (3, 'again') ON CONFLICT (id) DO UPDATE SET name = 'x'
    INSERT INTO orders (id, mood, tags, day) VALUES (900, 'sad', '{1,NULL}', 'infinity') RETURNING id, mood, tags, day::text
    UPDATE orders SET total = total + 1, note = 'it''s' WHERE id < 5 RETURNING id, total, mood
    UPDATE orders SET total = here(id), note = 'n' || id WHERE here(id) IN (5, 6) RETURNING *
    UPDATE orders SET note = note || 'much too long' WHERE id = 8
    UPDATE orders SET total = -1 WHERE id < 20
    UPDATE orders o SET total = total + 1 FROM regions r, regions s WHERE r.id = o.id RETURNING o.id, o.total, r.name
    UPDATE orders SET total = 0 WHERE customer IN (SELECT id FROM customers WHERE region = 1)
    UPDATE customers SET id = id + 100 WHERE id = 26 RETURNING *
    UPDATE cheap SET total = 1 WHERE id = 17
    DELETE FROM orders WHERE id % 50 = 0
    DELETE FROM orders o USING regions r WHERE o.id = r.id * 10 RETURNING o.id, r.name
    WITH gone AS (DELETE FROM orders WHERE id = 299 RETURNING id) INSERT INTO regions SELECT id, 'gone' FROM gone
    MERGE INTO orders USING regions ON orders.id = regions.id WHEN MATCHED THEN DELETE
    BEGIN
    SELECT id FROM orders WHERE id < 3 FOR UPDATE
    SELECT o.id FROM cheap o JOIN regions r ON r.id * 17 = o.id FOR SHARE
    INSERT INTO log VALUES (20, 'kept')
    SAVEPOINT a
    SAVEPOINT b
    INSERT INTO log VALUES (21, 'undone')
    RELEASE b
    INSERT INTO customers (id, name) VALUES (3, 'again')
    ROLLBACK TO a
    DO $$ BEGIN FOR i IN 22..25 LOOP BEGIN INSERT INTO log VALUES (i, 'loop'); PERFORM 1 / (i % 2); EXCEPTION WHEN OTHERS THEN END; END LOOP; END $$
    SELECT * FROM log WHERE n >= 20
    COMMIT
    BEGIN
    DELETE FROM log
    ROLLBACK
    BEGIN
    DELETE FROM log
    PREPARE TRANSACTION 'remote'
    BEGIN READ ONLY
    DELETE FROM log
    ROLLBACK
    DO $$ BEGIN INSERT INTO log VALUES (30, 'first'); COMMIT; INSERT INTO log VALUES (31, 'second'); ROLLBACK; END $$
    CREATE TABLE seen (what text)
    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO seen VALUES (concat(tg_when, tg_op, old, new)); IF tg_op = 'UPDATE' THEN new.word := new.word || '!'; END IF; RETURN coalesce(new, old); END $$
    CREATE TRIGGER early BEFORE INSERT OR UPDATE OR DELETE ON log FOR EACH ROW EXECUTE FUNCTION note()
    CREATE TRIGGER late AFTER INSERT OR UPDATE OR DELETE ON log FOR EACH ROW EXECUTE FUNCTION note()
    INSERT INTO log VALUES (40, 'x'), (13, 'skipped')
    UPDATE log SET n = 41 WHERE n = 40
    DELETE FROM log WHERE n = 41
    TABLE seen
    DROP FUNCTION note CASCADE
    CREATE VIEW quiet AS SELECT * FROM log WHERE word = lower(word) WITH CHECK OPTION
    INSERT INTO quiet VALUES (50, 'x')
    INSERT INTO quiet VALUES (50, '7')
    UPDATE quiet SET n = 51
    ALTER FOREIGN TABLE log OPTIONS (batch_size '7', fetch_size '3')
    INSERT INTO log SELECT i, 'batch' FROM generate_series(100, 130) i
    SELECT sum(here(n)) FROM log
    CREATE TABLE spread (n int, word text) PARTITION BY RANGE (n)
    CREATE TABLE near PARTITION OF spread FOR VALUES FROM (1000) TO (2000)
    ALTER TABLE spread ATTACH PARTITION log FOR VALUES FROM (0) TO (1000)
    INSERT INTO spread VALUES (60, 'far'), (1060, 'near') RETURNING *
    COPY spread FROM STDIN
    SELECT tableoid::regclass::text, * FROM spread WHERE n % 1000 = 60 FOR UPDATE
    UPDATE spread SET word = 'both' WHERE n % 1000 = 60 RETURNING *
    UPDATE spread SET n = 61 WHERE word = 'both'
    DELETE FROM spread WHERE n > 120
    SELECT count(*) FROM spread
    ALTER FOREIGN TABLE parts OPTIONS (updatable 'false', truncatable 'false')
    INSERT INTO parts VALUES (1, 'no')
    DELETE FROM parts
    TRUNCATE parts
    ALTER FOREIGN TABLE parts OPTIONS (DROP updatable, DROP truncatable)
    TABLE log
    TRUNCATE spread"""


def test_writes(postgres, node):
    name = f"writes{node.port}"
    oracle, remote_oracle = linked(postgres, postgres, name)
    databases, remotes = zip(*(linked(node, far, f"{name}_{far.port}") for far in (postgres, node)))
    compare(oracle, databases, [line.strip() for line in WRITES.strip().splitlines()])
    compare(remote_oracle, remotes, [f"SELECT t::text FROM {table} t" for table in ("orders", "customers", "log", "parts")])
    # In PostgreSQL, both rows have the same ctid.
    for database in databases:
        equal(database.sql("UPDATE parts SET v = 'new' WHERE here(k) = 2", "TABLE parts ORDER BY k"), [(1, "one"), (2, "new")])


def test_a_lost_remote_transaction_fails_the_commit(postgres, node):
    local, remote = linked(node, postgres, "lost")
    with contextlib.closing(local.connect()) as connection:
        cursor = connection.cursor()
        cursor.execute("BEGIN; INSERT INTO log VALUES (1, 'x'); INSERT INTO regions VALUES (9)")
        remote.sql("""SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
                      WHERE application_name = 'postgres_fdw' AND datname = current_database()""")
        assert outcome(cursor, "COMMIT") in ("57P01", "08006")
    equal((remote.value("SELECT count(*) FROM log"), local.value("SELECT max(id) FROM regions")), (0, 3))


def test_privileges(postgres, node):
    local, remote = linked(node, postgres, "rights")
    local.sql("""CREATE ROLE clerk; CREATE TABLE guarded (n int, word text) PARTITION BY RANGE (n);
        ALTER TABLE guarded ATTACH PARTITION log DEFAULT; INSERT INTO guarded VALUES (1, 'secret'), (2, '2');
        ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY even ON guarded USING (here(n) % 2 = 0);
        CREATE VIEW visible WITH (security_barrier) AS SELECT * FROM log WHERE here(n) = 2;
        GRANT SELECT, INSERT, UPDATE ON guarded, visible TO clerk; GRANT SELECT ON orders TO clerk""")
    clerk = "SET ROLE clerk"
    local.fails("42501", clerk, "DELETE FROM orders")
    local.fails("42501", clerk, "TRUNCATE orders")
    local.fails("42704", clerk, "TABLE guarded")
    # A view uses the mapping of its owner.
    equal(local.sql(clerk, "UPDATE visible SET word = '02' WHERE word::int = 2 RETURNING n"), [(2,)])
    local.sql("CREATE VIEW lent AS SELECT * FROM guarded WHERE n = 2; GRANT UPDATE ON lent TO clerk", clerk,
              "UPDATE lent SET word = '2'")
    local.sql("CREATE USER MAPPING FOR clerk SERVER far OPTIONS (user 'postgres', password_required 'false')")
    equal(local.sql(clerk, "SELECT n FROM guarded WHERE word::int = 2"), [(2,)])
    local.fails("42501", clerk, "INSERT INTO guarded VALUES (3, 'odd')")
    local.fails("42501", clerk, "UPDATE guarded SET n = 5")
    local.sql(clerk, "UPDATE guarded SET word = 'x'")
    equal(remote.sql("TABLE log ORDER BY n"), [(1, "SECRET"), (2, "X")])
    # Two connections would wait for each other.
    local.sql("DROP USER MAPPING FOR clerk SERVER far; DROP USER MAPPING FOR postgres SERVER far",
              "CREATE USER MAPPING FOR PUBLIC SERVER far OPTIONS (user 'postgres')")
    local.fails("2F003", clerk, "BEGIN", "UPDATE lent SET word = 'y'", "TABLE guarded")
    local.sql("ALTER USER MAPPING FOR PUBLIC SERVER far OPTIONS (password_required 'false')", clerk, "BEGIN",
              "UPDATE lent SET word = 'y'", "UPDATE guarded SET word = word || 'z'", "COMMIT")
    equal(remote.value("SELECT word FROM log WHERE n = 2"), "YZ")
    local.fails("0A000", "BEGIN", "DECLARE c CURSOR FOR SELECT * FROM guarded FOR UPDATE", "FETCH c",
                "DELETE FROM guarded WHERE CURRENT OF c")
    local.sql("CREATE POLICY hidden ON guarded TO clerk USING (aerolith.mask(word, NULL))")
    local.fails("0A000", "TABLE log")


def test_six_nodes(postgres, _):
    cluster = Cluster(6)
    leader = cluster.leader()
    gateway = next(node for node in reversed(cluster.nodes) if node is not leader)
    test_queries(postgres, gateway)
    test_writes(postgres, gateway)


run_tests(Postgres(), Node())

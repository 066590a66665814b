"""Tests that round trips depend on the depth of a plan and not on its rows; see docs/internals/batched-reads.md.

The tests kill no node, and share the cluster of group_remote_rows_test.py. A standalone node supplies the results.
"""
from concurrent.futures import ThreadPoolExecutor

from servers import Node, equal

SCHEMA = [
    "CREATE TABLE orgs (id int PRIMARY KEY, name text)",
    """CREATE TABLE accounts (id bigserial PRIMARY KEY, org_id int REFERENCES orgs, email text UNIQUE,
                              logins int DEFAULT 0, boss bigint REFERENCES accounts ON DELETE SET NULL)""",
    "CREATE TABLE orders (id bigint PRIMARY KEY, account_id bigint REFERENCES accounts, created int, total numeric)",
    "CREATE TABLE items (id bigint PRIMARY KEY, order_id bigint REFERENCES orders ON DELETE CASCADE, qty int)",
    """CREATE TABLE notes (org_id int, item_id bigint REFERENCES items, n int, PRIMARY KEY (org_id, item_id))
       WITH (sharding = hash, shards = 4)""",
    "INSERT INTO orgs SELECT g, 'org ' || g FROM generate_series(1, 200) g",
    """INSERT INTO accounts (org_id, email, boss)
       SELECT 1 + (g - 1) / 10, g || '@example.org', nullif(g / 8, 0) FROM generate_series(1, 2000) g""",
    "INSERT INTO orders SELECT g, 1 + g % 1900, g * 7 % 6000, g % 97 FROM generate_series(1, 6000) g",
    "INSERT INTO items SELECT g, 1 + g % 6000, g % 5 FROM generate_series(1, 12000) g",
    "INSERT INTO notes SELECT 1 + g % 200, 1000 + g, g FROM generate_series(1, 3000) g",
    "CREATE INDEX ON accounts (org_id); CREATE INDEX ON accounts (boss); CREATE INDEX ON orders (account_id, created)",
    "CREATE INDEX ON orders (created, id); CREATE INDEX ON items (order_id); CREATE INDEX ON notes (item_id)",
    "CREATE FUNCTION is_odd(n numeric) RETURNS boolean STABLE LANGUAGE plpgsql AS 'BEGIN RETURN n % 2 = 1; END'",
    "CREATE FUNCTION org_name(int) RETURNS text STABLE LANGUAGE sql AS 'SELECT name FROM orgs WHERE id = $1'",
    """CREATE FUNCTION spent(account bigint) RETURNS numeric STABLE LANGUAGE plpgsql AS 'DECLARE own int; BEGIN
       SELECT org_id INTO own FROM accounts WHERE id = account;
       RETURN own + (SELECT sum(total) FROM orders WHERE account_id = account); END'""",
    """CREATE FUNCTION orders_of(bigint) RETURNS bigint LANGUAGE sql
       AS 'SELECT count(*) FROM orders WHERE account_id = $1'""",
    """CREATE FUNCTION total_of(n int) RETURNS numeric LANGUAGE plpgsql AS 'DECLARE s numeric = 0; r record; BEGIN
       FOR i IN 1..n LOOP s = s + (SELECT sum(total) FROM orders WHERE account_id = i); END LOOP;
       FOR r IN SELECT g FROM generate_series(n, n + 39) g LOOP
           s = s + (SELECT org_id FROM accounts WHERE id = r.g); END LOOP;
       RETURN s; END'""",
    """CREATE FUNCTION change_each(ids int[]) RETURNS void LANGUAGE plpgsql AS 'DECLARE one bigint; BEGIN
       FOREACH one IN ARRAY ids LOOP UPDATE orders SET total = total + 1 WHERE id = one; END LOOP;
       FOREACH one IN ARRAY ids LOOP
           UPDATE orders SET total = total * 2, account_id = one WHERE account_id = one; END LOOP;
       FOR i IN 1..cardinality(ids) LOOP INSERT INTO items VALUES (-i, ids[i], 1); END LOOP; END'""",
    "CREATE TABLE payments (order_id bigint REFERENCES orders, amount int)",
    """CREATE FUNCTION pay() RETURNS trigger LANGUAGE plpgsql
       AS 'BEGIN UPDATE orders SET total = total - NEW.amount WHERE id = NEW.order_id; RETURN NULL; END'""",
    "CREATE TRIGGER pay AFTER INSERT ON payments FOR EACH ROW EXECUTE FUNCTION pay()",
    "CREATE INDEX ON payments (order_id)",
    """CREATE TABLE logins (id int PRIMARY KEY, token text UNIQUE, tags int[], key text,
                            email text REFERENCES accounts (email) ON UPDATE CASCADE ON DELETE CASCADE)""",
    """INSERT INTO logins SELECT g, 't' || g, ARRAY[g % 400], CASE WHEN g <= 160 THEN (SELECT
       string_agg(md5(g || ':' || n), '') FROM generate_series(1, 300) n) END, g || '@example.org'
       FROM generate_series(1, 2000) g""",
    "CREATE INDEX ON logins (email); CREATE INDEX ON logins USING gin (tags)",
    "CREATE TABLE badges (id int PRIMARY KEY, login_id int REFERENCES logins INITIALLY DEFERRED)",
    "CREATE INDEX ON badges (login_id); INSERT INTO badges SELECT g, 1000 + g FROM generate_series(1, 1000) g",
    "ANALYZE",
]
LOOPS = "SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_seqscan = off"
# The round trips that each statement needs. {n} is a number of rows, and {ids} a list of as many.
STATEMENTS = [
    (2, "SELECT id, total FROM orders WHERE account_id IN ({ids})"),
    (2, "SELECT id FROM accounts WHERE email = ANY (ARRAY(SELECT g || '@example.org' FROM generate_series(1, {n}) g))"),
    (2, "SELECT n FROM notes WHERE item_id BETWEEN 1000 AND 1000 + {n}"),
    (2, "SELECT id, (SELECT count(*) FROM orders o WHERE o.account_id = a.id) FROM accounts a WHERE id <= {n}"),
    (3, """SELECT a.id, o.total FROM accounts a LEFT JOIN LATERAL (SELECT total FROM orders o WHERE account_id = a.id
           ORDER BY created DESC LIMIT 1) o ON true WHERE a.id > 2000 - {n}"""),
    (3, """SELECT id FROM accounts a WHERE id <= {n}
           AND NOT EXISTS (SELECT FROM orders WHERE account_id = a.id AND total > 50)"""),
    (3, """SELECT id FROM accounts a WHERE id <= {n}
           AND (logins > 0 OR EXISTS (SELECT FROM orders WHERE account_id = a.id AND total > 50))"""),
    (3, """SELECT id, (SELECT sum(total) FROM orders WHERE account_id = a.id AND is_odd(total))
           FROM accounts a WHERE id <= {n}"""),
    (6, """SELECT g.name, o.id, i.qty FROM accounts a LEFT JOIN orgs g ON g.id = a.org_id
           LEFT JOIN orders o ON o.account_id = a.id LEFT JOIN items i ON i.order_id = o.id WHERE a.id <= {n}"""),
    (5, """SELECT id, (SELECT jsonb_agg(jsonb_build_array(o.total, (SELECT sum(qty) FROM items WHERE order_id = o.id))
           ORDER BY o.id) FROM orders o WHERE account_id = a.id) FROM accounts a WHERE id <= {n}"""),
    (4, """SELECT o.id, a.email, g.name FROM orders o JOIN accounts a ON a.id = o.account_id
           JOIN orgs g ON g.id = a.org_id WHERE created < 3000 ORDER BY created DESC, o.id DESC LIMIT {n} / 4"""),
    (7, """WITH RECURSIVE staff AS (SELECT id FROM accounts WHERE id BETWEEN 30 AND 30 + {n}
           UNION SELECT a.id FROM staff s JOIN accounts a ON a.boss = s.id) SELECT count(*) FROM staff"""),
    (2, "SELECT org_name(id::int) FROM accounts WHERE id <= {n}"),
    (4, "SELECT id, spent(id) FROM accounts WHERE id <= {n}"),
    (3, "SELECT id, orders_of(id) FROM accounts WHERE id <= {n}"),
    (5, "INSERT INTO payments SELECT g * 3 % 100 + 1, g FROM generate_series(1, {n}) g RETURNING amount"),
    (9, "SELECT total_of({n})"),
    (7, "SELECT change_each(ARRAY[{ids}])"),
    (2, "UPDATE orders SET total = total + 1 WHERE account_id IN ({ids}) RETURNING id, total"),
    (7, "UPDATE accounts SET email = 'new' || email WHERE id BETWEEN 200 AND 200 + {n} RETURNING email"),
    (3, "UPDATE logins SET token = 'new' || token WHERE id BETWEEN 200 AND 200 + {n} RETURNING token"),
    (4, "SELECT g, (SELECT sum(id) FROM logins WHERE tags @> ARRAY[g]) FROM generate_series(1, {n}) g"),
    (3, """SELECT id, (SELECT count(*) FROM accounts b WHERE b.boss = a.id OR b.email = a.id || '@example.org')
           FROM accounts a WHERE id <= {n}"""),
    (5, "SELECT md5(key) FROM logins WHERE id <= {n}"),
    (5, "SELECT (SELECT md5(key) FROM logins WHERE id = g) FROM generate_series(1, {n}) g"),
    (2, " UNION ALL ".join(f"SELECT total FROM orders WHERE account_id = {{n}} + {i}" for i in range(8))),
    (2, "SELECT " + ", ".join(f"(SELECT sum(total) FROM orders WHERE account_id = {{n}} + {i})" for i in range(8))),
    (5, "INSERT INTO logins (id, email) SELECT -g, g || '@example.org' FROM generate_series(1, {n}) g RETURNING id"),
    (5, """INSERT INTO logins (id, token) SELECT 1980 + g, 't' || g * 30 FROM generate_series(1, {n}) g
           ON CONFLICT DO NOTHING RETURNING id"""),
    (2, "SELECT id FROM orders WHERE account_id IN ({ids}) FOR UPDATE"),
    (6, "DELETE FROM orders WHERE id BETWEEN 4500 AND 4500 + {n} RETURNING id"),
    (2, """INSERT INTO accounts (id, org_id, email) SELECT -g, g, 'x' || g FROM generate_series(1, {n}) g
           RETURNING id"""),
]
STATE = """SELECT (SELECT sum(total) FROM orders), (SELECT sum(id) FROM items), (SELECT count(boss) FROM accounts),
           (SELECT sum(id * length(email)) FROM logins)"""
# A restart, and table locks whose lease has just ended. Without batching, a statement takes 160 trips or more.
OVERHEAD = 3


def with_rows(statement, rows):
    return statement.format(n=rows, ids=", ".join(map(str, range(1, rows + 1))))


def in_transaction(cursor, *statements):
    """Returns the sorted results of the statements, and rolls them back."""
    cursor.execute("BEGIN")
    results = []
    for statement in statements:
        cursor.execute(statement)
        results.append(sorted(cursor.fetchall(), key=repr) if cursor.description else None)
    cursor.execute("ROLLBACK")
    return results


def round_trips(cursor, statement):
    return in_transaction(cursor, f"EXPLAIN (ANALYZE, FORMAT JSON) {statement}")[0][0][0][0]["Round Trips"]


def open_sessions(reference, *nodes):
    cursors = [node.database("shop").connect().cursor() for node in (reference, *nodes)]
    for cursor in cursors:
        cursor.execute(LOOPS + "; SET aerolith.enable_distributed = off")
    return cursors


def test_round_trips_do_not_grow_with_the_rows(cluster, member, outsider):
    reference = Node()
    for node in reference, outsider:
        node.create_database("shop").sql(*SCHEMA)
    expected, remote, local = open_sessions(reference, outsider, member)
    for needed, template in STATEMENTS:
        for rows in 40, 160:
            statement = with_rows(template, rows)
            # Serializable transactions track their reads, and own writes hide committed rows.
            for before in [], ["SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "DELETE FROM items WHERE order_id = 3",
                               "UPDATE orders SET account_id = 2, total = 99 WHERE account_id = 5"]:
                results = in_transaction(expected, *before, statement, STATE)
                for cursor in remote, local:
                    equal((statement, in_transaction(cursor, *before, statement, STATE)), (statement, results))
            # A shard that moves, or a new leader, can add trips to any single run.
            trips = min(round_trips(remote, statement) for _ in range(3))
            print(f"{trips:4} trips, {needed} needed, for {rows:3} rows: {' '.join(template.split())[:80]}")
            assert trips <= needed + OVERHEAD, statement
    reference.kill()


def test_dry_runs_have_no_effects(cluster, member, outsider):
    shop = outsider.database("shop")
    shop.sql("CREATE SEQUENCE calls", "CREATE ROLE clerk", "GRANT ALL ON accounts, orders, items, calls TO clerk",
             "ALTER TABLE orders ENABLE ROW LEVEL SECURITY",
             "CREATE POLICY unsold ON orders USING (id NOT IN (SELECT order_id FROM items WHERE order_id = orders.id))",
             """CREATE FUNCTION tell(n numeric) RETURNS boolean STABLE COST 1 LANGUAGE plpgsql
                AS 'BEGIN RAISE NOTICE ''%'', n; RETURN true; END'""")
    for_each = "SELECT (SELECT count(*) FROM orders WHERE account_id = a.id AND {}) FROM accounts a WHERE id <= 50"
    cursor = shop.connect().cursor()
    cursor.execute(f"{LOOPS}; {for_each.format('''nextval('calls') > 0''')}")
    calls = sum(count for count, in cursor.fetchall())
    equal(shop.value("SELECT last_value FROM calls"), calls)
    # While a dry run lacks the items, the policy admits every order.
    cursor.execute(f"SET ROLE clerk; {for_each.format('tell(total)')}")
    equal((set(cursor.fetchall()), cursor.connection.notices), ({(0,)}, []))
    # Only the rows that the statement needs can make it fail.
    division = """SELECT a.id FROM accounts a, LATERAL (SELECT 1 / (a.id - 5) FROM orders WHERE account_id = a.id
                  LIMIT 1) o (q) WHERE q < 9 AND a.id < 99 ORDER BY a.id"""
    equal(shop.sql(LOOPS, division + " LIMIT 3"), [(1,), (2,), (3,)])
    shop.fails("22012", LOOPS, division)
    shop.sql("CREATE DOMAIN small AS int CHECK (VALUE < 5)")
    equal(shop.sql(LOOPS, division.replace("1 / (a.id - 5)", "account_id::small") + " LIMIT 3"), [(1,), (2,), (3,)])


def test_repeated_statements_see_what_they_wait_for(cluster, member, outsider):
    shop = outsider.database("shop")
    shop.sql("""CREATE FUNCTION logins_after_lock(n int) RETURNS int LANGUAGE plpgsql AS 'DECLARE seen int; BEGIN
                    SELECT logins INTO seen FROM accounts WHERE id = n; PERFORM pg_advisory_xact_lock(n);
                    RETURN (SELECT logins FROM accounts WHERE id = n); END'""")
    holder, waiter = open_sessions(member, outsider)
    holder.execute("BEGIN; SELECT pg_advisory_xact_lock(1003); UPDATE accounts SET logins = 7 WHERE id IN (1003, 1004)")
    with ThreadPoolExecutor() as pool:
        done = pool.submit(waiter.execute, "SELECT logins_after_lock(g) FROM generate_series(1001, 1004) g")
        outsider.wait_for("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'advisory'", 1)
        holder.execute("COMMIT")
        done.result()
    equal(waiter.fetchall(), [(0,), (0,), (7,), (7,)])


def test_batches_beyond_the_cache(cluster, member, outsider):
    shop = outsider.database("shop")
    shop.sql("CREATE TABLE pages (id int PRIMARY KEY, account_id int, body text STORAGE plain)",
             "INSERT INTO pages SELECT g, g % 500, repeat(md5(g::text), 200) FROM generate_series(1, 2000) g",
             "CREATE INDEX ON pages (account_id); ANALYZE pages")
    query = """SELECT sum(length(body)), count(*) FILTER (WHERE starts_with(body, md5(p.id::text)))
               FROM accounts a LEFT JOIN pages p ON p.account_id = a.id - 1 WHERE a.id <= 500"""
    cursor, = open_sessions(outsider)
    equal(in_transaction(cursor, query), [[(2000 * 6400, 2000)]])
    assert round_trips(cursor, query) < 100  # 13 MB in replies of 512 kB

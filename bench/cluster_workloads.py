"""The application workloads of cluster.py.

`needed` is a count of round trips on paper: the independent reads, locks and checks of one step travel together, writes
are buffered, a sequence takes one trip, and a commit two. `statements` takes the number of the run and returns SQL;
a list in its result is a pipeline.
"""
import collections
import random

Workload = collections.namedtuple("Workload", "needed statements")
WORKLOADS = {}
ORGS, ACCOUNTS, ORDERS, ITEMS, PRODUCTS = 200, 10_000, 30_000, 90_000, 2000

SCHEMA = f"""
    CREATE TABLE orgs (id int PRIMARY KEY, name text);
    CREATE TABLE accounts (id bigserial PRIMARY KEY, org_id int REFERENCES orgs, email text UNIQUE,
        logins int DEFAULT 0, balance numeric DEFAULT 0, boss bigint, profile jsonb);
    CREATE TABLE products (id int PRIMARY KEY, sku text UNIQUE, price numeric, stock int, tags text[]);
    CREATE TABLE orders (id bigserial PRIMARY KEY, account_id bigint REFERENCES accounts, created timestamptz,
        status text DEFAULT 'new', total numeric);
    CREATE TABLE items (id bigserial PRIMARY KEY, order_id bigint REFERENCES orders ON DELETE CASCADE,
        product_id int REFERENCES products, qty int);
    CREATE TABLE sessions (token text PRIMARY KEY, account_id bigint, seen timestamptz);
    CREATE TABLE counters (name text PRIMARY KEY, n bigint);
    CREATE TABLE jobs (id bigserial PRIMARY KEY, state text, payload jsonb);
    CREATE TABLE events (id bigserial PRIMARY KEY, account_id bigint, at timestamptz DEFAULT now(), kind text);
    CREATE TABLE members (org_id int, account_id bigint, role text, PRIMARY KEY (org_id, account_id));
    CREATE TABLE pages (id int PRIMARY KEY, version int, body text);
    CREATE TABLE prices (id int PRIMARY KEY, amount numeric);
    INSERT INTO orgs SELECT g, 'org ' || g FROM generate_series(1, {ORGS}) g;
    INSERT INTO accounts (org_id, email, boss, profile) SELECT 1 + g % {ORGS}, g || '@example.org', nullif(g / 8, 0),
        jsonb_build_object('plan', g % 3, 'team', g % 500) FROM generate_series(1, {ACCOUNTS}) g;
    INSERT INTO products SELECT g, 'sku' || g, g % 90, 1000000, ARRAY['t' || g % 100, 'u' || g % 7]
        FROM generate_series(1, {PRODUCTS}) g;
    INSERT INTO orders (account_id, created, total) SELECT 1 + g * 7 % {ACCOUNTS},
        '2026-01-01'::timestamptz + g * 13 % {ORDERS} * interval '10 min', g % 97 FROM generate_series(1, {ORDERS}) g;
    INSERT INTO items (order_id, product_id, qty) SELECT 1 + g % {ORDERS}, 1 + g * 3 % {PRODUCTS}, 1 + g % 5
        FROM generate_series(1, {ITEMS}) g;
    INSERT INTO sessions SELECT md5(g::text), g, now() FROM generate_series(1, {ACCOUNTS}) g;
    INSERT INTO counters SELECT 'c' || g, 0 FROM generate_series(1, {ORGS}) g;
    INSERT INTO jobs (state, payload) SELECT 'ready', to_jsonb(g) FROM generate_series(1, 5000) g;
    INSERT INTO members SELECT org_id, id, 'user' FROM accounts;
    INSERT INTO pages SELECT g, 0, (SELECT string_agg(md5((g * n)::text), ' ') FROM generate_series(1, 600) n)
        FROM generate_series(1, {ORGS}) g;
    INSERT INTO prices SELECT id, price FROM products;
    CREATE INDEX ON accounts (org_id); CREATE INDEX ON accounts (boss); CREATE INDEX ON accounts USING gin (profile);
    CREATE INDEX ON orders (account_id, created); CREATE INDEX ON orders (created, id); CREATE INDEX ON items (order_id);
    CREATE INDEX ON products USING gin (tags); CREATE INDEX ON jobs (id) WHERE state = 'ready';
    CREATE INDEX ON events (account_id, at);
    CREATE FUNCTION log_price() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN INSERT INTO events (account_id, kind) VALUES (NEW.id, TG_OP); RETURN NEW; END';
    CREATE TRIGGER logged AFTER UPDATE ON prices FOR EACH ROW EXECUTE FUNCTION log_price();
    CREATE FUNCTION org_name(int) RETURNS text STABLE LANGUAGE sql AS 'SELECT name FROM orgs WHERE id = $1';
    CREATE PROCEDURE count_logins(ids int[]) LANGUAGE plpgsql AS 'DECLARE one int; BEGIN
        FOREACH one IN ARRAY ids LOOP UPDATE accounts SET logins = logins + 1 WHERE id = one; END LOOP; END';
    CREATE FUNCTION transfer(source bigint, target bigint) RETURNS void LANGUAGE plpgsql AS 'BEGIN
        UPDATE accounts SET balance = balance - 1 WHERE id = source;
        UPDATE accounts SET balance = balance + 1 WHERE id = target; END';

    CREATE TABLE warehouse (w int PRIMARY KEY, tax numeric, ytd numeric);
    CREATE TABLE district (w int, d int, tax numeric, ytd numeric, next_order int, PRIMARY KEY (w, d));
    CREATE TABLE customer (w int, d int, c int, name text, discount numeric, balance numeric, PRIMARY KEY (w, d, c));
    CREATE TABLE history (w int, d int, c int, at timestamptz, amount numeric);
    CREATE TABLE item (i int PRIMARY KEY, name text, price numeric);
    CREATE TABLE stock (w int, i int REFERENCES item, quantity int, ytd int, PRIMARY KEY (w, i));
    CREATE TABLE customer_order (w int, d int, o int, c int, carrier int, PRIMARY KEY (w, d, o),
        FOREIGN KEY (w, d, c) REFERENCES customer);
    CREATE TABLE new_order (w int, d int, o int, PRIMARY KEY (w, d, o), FOREIGN KEY (w, d, o) REFERENCES customer_order);
    CREATE TABLE order_line (w int, d int, o int, n int, i int, amount numeric, delivered timestamptz,
        PRIMARY KEY (w, d, o, n), FOREIGN KEY (w, d, o) REFERENCES customer_order, FOREIGN KEY (w, i) REFERENCES stock);
    INSERT INTO warehouse SELECT g, 0.1, 0 FROM generate_series(1, 4) g;
    INSERT INTO district SELECT w, g, 0.1, 0, 101 FROM warehouse, generate_series(1, 10) g;
    INSERT INTO customer SELECT w, d, g, 'name' || g / 3, 0.1, 0 FROM district, generate_series(1, 100) g;
    INSERT INTO item SELECT g, 'item ' || g, g % 90 FROM generate_series(1, {PRODUCTS}) g;
    INSERT INTO stock SELECT w, i, i % 100, 0 FROM warehouse, item;
    INSERT INTO customer_order SELECT w, d, c, c FROM customer;
    INSERT INTO new_order SELECT w, d, o FROM customer_order;
    INSERT INTO order_line SELECT w, d, o, n, 1 + (o * 17 + n * 191) % {PRODUCTS}, n FROM customer_order, generate_series(1, 10) n;
    CREATE INDEX ON customer (w, d, name); CREATE INDEX ON customer_order (w, d, c, o)"""
SPLIT_TABLES = ("accounts products orders items sessions jobs members prices warehouse district customer item stock "
                "customer_order new_order order_line").split()


def some(count, rows):
    return ", ".join(map(str, sorted(random.sample(range(1, rows + 1), count))))


def add(name, needed, *templates):
    """Fills in random keys: {g} of an org, {a} and {b} of accounts, {o} of an order, {p} and {q} of products, {ids} of
    50 accounts, and {n}, the number of the run. The orders up to 15,000 are never deleted."""
    def statements(run):
        keys = dict(g=some(1, ORGS), a=some(1, ACCOUNTS), b=some(1, ACCOUNTS), o=some(1, ORDERS // 2), n=run,
                    p=some(1, PRODUCTS), q=some(1, PRODUCTS), ids=some(50, ACCOUNTS))
        return [template.format(**keys) for template in templates]
    WORKLOADS[name] = Workload(needed, statements)


def workload(needed):
    return lambda function: WORKLOADS.setdefault(function.__name__.replace("_", " "), Workload(needed, function))


add("read by key", 1, "SELECT * FROM accounts WHERE id = {a}")
add("read by unique column", 2, "SELECT * FROM accounts WHERE email = '{a}@example.org'")
add("read 50 keys", 1, "SELECT * FROM accounts WHERE id IN ({ids})")
add("read a key range", 1, "SELECT * FROM orders WHERE id BETWEEN {o} AND {o} + 99")
add("read a large value", 2, "SELECT md5(body) FROM pages WHERE id = {g}")
add("orders of 50 accounts", 2, "SELECT id, total FROM orders WHERE account_id = ANY (ARRAY[{ids}])")
add("count for each account", 2,
    "SELECT id, (SELECT count(*) FROM orders o WHERE o.account_id = a.id) FROM accounts a WHERE org_id = {g}")
add("latest order of each", 3, """SELECT a.id, o.total FROM accounts a, LATERAL (SELECT total FROM orders
    WHERE account_id = a.id ORDER BY created DESC LIMIT 1) o WHERE a.org_id = {g}""")
add("page with two joins", 4, """SELECT o.id, o.total, a.email, g.name FROM orders o JOIN accounts a ON a.id = o.account_id
    JOIN orgs g ON g.id = a.org_id WHERE o.created < '2026-02-01'::timestamptz + {g} * interval '1 h'
    ORDER BY o.created DESC LIMIT 20""")
add("keyset page", 1, "SELECT * FROM orders WHERE id > {o} ORDER BY id LIMIT 50")
add("offset page", 2, "SELECT * FROM orders ORDER BY created, id LIMIT 20 OFFSET 200")
add("order with its items", 3, """SELECT o.total, i.qty, p.sku FROM orders o JOIN items i ON i.order_id = o.id
    JOIN products p ON p.id = i.product_id WHERE o.id = {o}""")
add("nested document", 4, """SELECT jsonb_build_object('email', email, 'orders', (SELECT jsonb_agg(jsonb_build_array(o.total,
    (SELECT jsonb_agg(qty) FROM items WHERE order_id = o.id))) FROM orders o WHERE account_id = a.id))
    FROM accounts a WHERE id = {a}""")
add("session lookup", 3, """SELECT a.email, g.name FROM sessions s JOIN accounts a ON a.id = s.account_id
    JOIN orgs g ON g.id = a.org_id WHERE s.token = md5('{a}')""")
add("many-to-many", 2, "SELECT a.email, m.role FROM members m JOIN accounts a ON a.id = m.account_id WHERE m.org_id = {g}")
add("exists", 1, "SELECT EXISTS (SELECT FROM orders WHERE account_id = {a})")
add("anti-join", 3, """SELECT id FROM accounts a WHERE org_id = {g}
    AND NOT EXISTS (SELECT FROM orders WHERE account_id = a.id AND total > 50)""")
add("tree walk", 3, """WITH RECURSIVE staff AS (SELECT id FROM accounts WHERE boss = 20 + {g} % 100
    UNION ALL SELECT a.id FROM staff s JOIN accounts a ON a.boss = s.id) SELECT count(*) FROM staff""")
add("function for each row", 2, "SELECT id, org_name(org_id) FROM accounts WHERE id IN ({ids})")
add("JSON containment", 2, "SELECT id FROM accounts WHERE profile @> jsonb_build_object('team', {g})")
add("array overlap", 2, "SELECT sku FROM products WHERE tags && ARRAY['t' || {g} % 100]")
add("OR of two indexes", 2, "SELECT * FROM accounts WHERE boss = {g} OR email = '{a}@example.org'")
add("union", 2, "SELECT total FROM orders WHERE account_id = {a} UNION ALL SELECT balance FROM accounts WHERE boss = {g}")
add("minimum and maximum", 1, "SELECT min(created), max(created) FROM orders")
add("count all", 1, "SELECT count(*) FROM orders")
add("unindexed search", 1, "SELECT id FROM accounts WHERE email LIKE '%{a}@%' AND logins >= 0")
add("top ten", 1, "SELECT id, total FROM orders ORDER BY total * {g} DESC, id LIMIT 10")
add("totals by month", 1, "SELECT date_trunc('month', created), sum(total) FROM orders GROUP BY 1")
add("grouped join", 3, """SELECT a.org_id % 10, sum(i.qty) FROM items i JOIN orders o ON o.id = i.order_id
    JOIN accounts a ON a.id = o.account_id GROUP BY 1""")
add("report after a write", 4, "BEGIN", "UPDATE orders SET total = total + 1 WHERE id = {o}",
    "SELECT status, sum(total) FROM orders GROUP BY 1", "COMMIT")
add("serializable report", 2, "BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT qty, count(*) FROM items GROUP BY 1", "COMMIT")
add("repeatable read", 4, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT * FROM accounts WHERE id = {a}",
    "SELECT * FROM orders WHERE account_id = {a}", "SELECT * FROM orgs WHERE id = {g}", "COMMIT")

add("update by key", 3, "UPDATE accounts SET logins = logins + 1 WHERE id = {a}")
add("optimistic update", 3, "UPDATE products SET stock = stock - 1 WHERE id = {p} AND stock > 0")
add("update by unique column", 4, "UPDATE accounts SET logins = logins + 1 WHERE email = '{a}@example.org'")
add("update of an org", 4, "UPDATE accounts SET logins = logins + 1 WHERE org_id = {g}")
add("update from a list", 3, "UPDATE accounts SET logins = 0 FROM unnest(ARRAY[{ids}]) k WHERE id = k")
add("update of a foreign key", 4, "UPDATE orders SET account_id = {a} WHERE id = {o}")
add("update of a large value", 4, "UPDATE pages SET version = version + 1, body = body || 'x' WHERE id = {g}")
add("update with a trigger", 5, "UPDATE prices SET amount = amount + 1 WHERE id BETWEEN {g} AND {g} + 19")
add("insert of an event", 3, "INSERT INTO events (account_id, kind) VALUES ({a}, 'login')")
add("insert of an account", 4, "INSERT INTO accounts (org_id, email) VALUES ({g}, 'new{n}@example.org') RETURNING id")
add("insert of 100 rows", 4, "INSERT INTO items (order_id, product_id, qty) SELECT {o} + g, g, 1 FROM generate_series(1, 100) g")
add("insert from a query", 5, "INSERT INTO events (account_id, kind) SELECT id, email FROM accounts WHERE org_id = {g}")
add("upsert of a counter", 3, "INSERT INTO counters VALUES ('c{g}', 1) ON CONFLICT (name) DO UPDATE SET n = counters.n + 1")
add("upsert of 100 rows", 5, """INSERT INTO accounts (org_id, email) SELECT 1, {a} + g || '@example.org'
    FROM generate_series(1, 100) g ON CONFLICT (email) DO UPDATE SET logins = accounts.logins + 1""")
add("insert or ignore", 3, "INSERT INTO members VALUES ({g}, {a}, 'guest') ON CONFLICT DO NOTHING")
add("merge of 50 rows", 4, """MERGE INTO counters c USING unnest(ARRAY[{ids}]) k ON c.name = 'm' || k
    WHEN MATCHED THEN UPDATE SET n = n + 1 WHEN NOT MATCHED THEN INSERT VALUES ('m' || k, 1)""")
add("delete by key", 3, "DELETE FROM members WHERE org_id = 1 + ({n} + 1) % 200 AND account_id = {n} + 1")
add("delete with a cascade", 5, "DELETE FROM orders WHERE id BETWEEN 20000 + 20 * {n} AND 20019 + 20 * {n}")
add("claim a job", 4, """UPDATE jobs SET state = 'running' WHERE id = (SELECT id FROM jobs WHERE state = 'ready'
    ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING payload""")
add("claim ten jobs", 4, """DELETE FROM jobs WHERE id IN (SELECT id FROM jobs WHERE state = 'ready'
    ORDER BY id LIMIT 10 FOR UPDATE SKIP LOCKED) RETURNING payload""")
add("enqueue and notify", 3, "INSERT INTO jobs (state, payload) VALUES ('later', '1'); NOTIFY jobs")
add("procedure of 50 updates", 52, "CALL count_logins(ARRAY[{ids}])")
add("function of two updates", 4, "SELECT transfer({a}, {b})")
add("serializable transfer", 6, "BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT balance FROM accounts WHERE id = {a}",
    "SELECT balance FROM accounts WHERE id = {b}", "UPDATE accounts SET balance = balance - 1 WHERE id = {a}",
    "UPDATE accounts SET balance = balance + 1 WHERE id = {b}", "COMMIT")
add("advisory lock", 4, "BEGIN", "SELECT pg_advisory_xact_lock({g})", "UPDATE counters SET n = n + 1 WHERE name = 'c{g}'", "COMMIT")
add("temporary table", 2, "BEGIN", "CREATE TEMPORARY TABLE wanted (id bigint) ON COMMIT DROP",
    "INSERT INTO wanted SELECT unnest(ARRAY[{ids}])", "SELECT email FROM wanted JOIN accounts USING (id)", "COMMIT")
add("checkout", 13, "BEGIN", "SELECT * FROM accounts WHERE id = {a}", "SELECT * FROM products WHERE id IN ({p}, {q})",
    "SAVEPOINT step", "INSERT INTO orders (account_id, created, total) VALUES ({a}, now(), 5) RETURNING id",
    "INSERT INTO items (order_id, product_id, qty) VALUES (currval('orders_id_seq'), {p}, 1)",
    "INSERT INTO items (order_id, product_id, qty) VALUES (currval('orders_id_seq'), {q}, 1)",
    "UPDATE products SET stock = stock - 1 WHERE id = {p}", "UPDATE products SET stock = stock - 1 WHERE id = {q}",
    "RELEASE step", "UPDATE accounts SET balance = balance - 5 WHERE id = {a}", "COMMIT")


def add_pipeline(name, needed, statement, parameters):
    """Adds 50 executions of a statement in one pipeline. `parameters` takes the run and the key of an account."""
    WORKLOADS[name] = Workload(needed, lambda run: [
        [(statement, parameters(run, key)) for key in some(50, ACCOUNTS).split(", ")]])


add_pipeline("pipeline of reads", 2, "SELECT total FROM orders WHERE account_id = $1", lambda run, key: [key])
add_pipeline("pipeline of updates", 3, "UPDATE accounts SET logins = logins + 1 WHERE id = $1", lambda run, key: [key])
add_pipeline("pipeline of inserts", 4, "INSERT INTO orders (account_id, total) VALUES ($1, $2)", lambda run, key: [key, run])


@workload(5)
def pipeline_of_different_statements(run):
    return [[execution for key in some(10, ACCOUNTS).split(", ") for execution in (
        ("SELECT total FROM orders WHERE account_id = $1", [key]),
        ("UPDATE accounts SET logins = logins + 1 WHERE id = $1", [key]),
        ("INSERT INTO history VALUES (1, 1, $1, now(), 5)", [key]))]]


def some_district():
    w, d = some(1, 4), some(1, 10)
    return w, d, f"w = {w} AND d = {d}"


@workload(36)
def tpcc_new_order(run):
    (w, d, district), c, o = some_district(), some(1, 100), 1000 + run
    lines = [statement for n, i in enumerate(some(10, PRODUCTS).split(", ")) for statement in (
        f"SELECT price, name FROM item WHERE i = {i}", f"SELECT quantity FROM stock WHERE w = {w} AND i = {i} FOR UPDATE",
        f"UPDATE stock SET quantity = quantity - 1, ytd = ytd + 1 WHERE w = {w} AND i = {i}",
        f"INSERT INTO order_line VALUES ({w}, {d}, {o}, {n}, {i}, 5)")]
    return ["BEGIN", f"SELECT discount, tax FROM customer JOIN warehouse USING (w) WHERE {district} AND c = {c}",
            f"UPDATE district SET next_order = next_order + 1 WHERE {district} RETURNING tax",
            f"INSERT INTO customer_order VALUES ({w}, {d}, {o}, {c})", f"INSERT INTO new_order VALUES ({w}, {d}, {o})",
            *lines, "COMMIT"]


@workload(7)
def tpcc_payment(run):
    (w, d, district), c = some_district(), some(1, 100)
    return ["BEGIN", f"UPDATE warehouse SET ytd = ytd + 5 WHERE w = {w}", f"UPDATE district SET ytd = ytd + 5 WHERE {district}",
            f"SELECT c, discount FROM customer WHERE {district} AND name = 'name{int(c) // 3}'",
            f"UPDATE customer SET balance = balance - 5 WHERE {district} AND c = {c}",
            f"INSERT INTO history VALUES ({w}, {d}, {c}, now(), 5)", "COMMIT"]


@workload(4)
def tpcc_order_status(run):
    (_, _, district), c = some_district(), some(1, 100)
    return ["BEGIN", f"SELECT balance FROM customer WHERE {district} AND c = {c}",
            f"SELECT o, carrier FROM customer_order WHERE {district} AND c = {c} ORDER BY o DESC LIMIT 1",
            f"SELECT i, amount FROM order_line WHERE {district} AND o = {c}", "COMMIT"]


@workload(62)
def tpcc_delivery(run):
    o, districts = 1 + run // 4, [f"w = {1 + run % 4} AND d = {d}" for d in range(1, 11)]
    return ["BEGIN", *(statement for district in districts for statement in (
        f"SELECT o FROM new_order WHERE {district} ORDER BY o LIMIT 1", f"DELETE FROM new_order WHERE {district} AND o = {o}",
        f"UPDATE customer_order SET carrier = 1 WHERE {district} AND o = {o} RETURNING c",
        f"UPDATE order_line SET delivered = now() WHERE {district} AND o = {o} RETURNING amount",
        f"UPDATE customer SET balance = balance + 55 WHERE {district} AND c = {o}")), "COMMIT"]


@workload(3)
def tpcc_stock_level(run):
    _, _, district = some_district()
    return [f"SELECT next_order FROM district WHERE {district}", f"""SELECT count(DISTINCT i) FROM order_line
        JOIN stock USING (w, i) WHERE {district} AND o BETWEEN 81 AND 100 AND quantity < 15"""]

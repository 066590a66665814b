"""Tests that scans run at the nodes that store their rows; see docs/internals/pushdown.md.

The tests kill no node, and share the cluster of group_remote_rows_test.py. A standalone node supplies the results.
"""
import re

from round_trips import in_transaction
from servers import Node, equal

SCHEMA = [
    "CREATE TABLE sale (id int PRIMARY KEY, shop int, price numeric, note text)",
    """INSERT INTO sale SELECT g, g % 7, g % 1000, CASE g WHEN 1999 THEN (SELECT string_agg(md5(n::text), '')
       FROM generate_series(1, 2000) n) ELSE md5(g::text) END FROM generate_series(1, 20000) g""",
    "CREATE TABLE shop AS SELECT g id, 'shop ' || g % 3 AS name FROM generate_series(0, 6) g",
    """CREATE FUNCTION above(low int) RETURNS bigint LANGUAGE plpgsql
       AS 'DECLARE unused record; BEGIN RETURN count(*) FROM sale WHERE price > low; END'""",
    """CREATE FUNCTION total(low int) RETURNS bigint LANGUAGE plpgsql AS 'DECLARE unused record; n bigint;
       BEGIN SELECT sum(id) INTO n FROM sale WHERE price > low; RETURN n; END'""",
    "CREATE ROLE cashier; GRANT ALL ON sale, shop TO cashier; ALTER TABLE sale ENABLE ROW LEVEL SECURITY",
    """CREATE FUNCTION closed_shop() RETURNS int STABLE LANGUAGE plpgsql
       AS 'BEGIN RETURN coalesce(current_setting(''app.closed'', true), ''5'')::int; END'""",
    """CREATE POLICY own ON sale USING (shop <> length(current_user) - 5 AND shop <> closed_shop()
       AND shop::text IS DISTINCT FROM current_setting('app.closed', true))""",
    "ANALYZE",
]
STATEMENTS = [
    "SELECT count(*), sum(price), max(length(note)) FROM sale",
    "SELECT name, avg(price) FROM sale JOIN shop ON shop.id = shop GROUP BY 1",
    # These joins run at the gateway, because their input is volatile or too large.
    """SELECT count(*) FROM sale LEFT JOIN (SELECT id FROM shop WHERE random() < 2) s ON s.id = shop
       WHERE price = 999""",
    """SELECT sum(ascii(pad)) FROM sale LEFT JOIN (SELECT id, repeat(name, 450000) pad FROM shop OFFSET 0) s
       ON s.id = shop WHERE price = 999""",
    # Only the runtime filters of these joins keep the number of rows low.
    """SELECT sum(price) FROM sale JOIN (SELECT id FROM shop WHERE random() < 2 AND id * 2 = 8) s ON s.id = shop
       WHERE price >= 990""",
    """SELECT price, n FROM (SELECT id FROM shop WHERE id * 2 = 8) s LEFT JOIN
       (SELECT shop, price, count(*) n FROM sale WHERE price >= 995 GROUP BY 1, 2) g ON shop = s.id""",
    "SELECT id, md5(note) FROM sale WHERE price = 999",
    "SELECT count(*) FROM sale WHERE price > (SELECT 100 * max(id) FROM shop)",
    "SELECT id FROM sale ORDER BY price * shop DESC, id LIMIT 5",
    "SELECT id FROM sale WHERE price = 999 AND shop = 4 ORDER BY id LIMIT 2",
    "UPDATE sale SET price = -price WHERE price = 999 RETURNING id, md5(note)",
    "DELETE FROM sale WHERE price = 999 RETURNING id",
    "SELECT id FROM sale WHERE price = 999 FOR UPDATE",
    "INSERT INTO shop SELECT shop, count(*) FROM sale GROUP BY 1 RETURNING *",
]
STATE = "SELECT sum(price), sum(hashtext(note)) FROM sale"
OWN_WRITES = ["UPDATE sale SET price = 999, note = repeat(note, 900) WHERE id % 2500 = 1",
              "DELETE FROM sale WHERE id IN (999, 6999, 12999, 17999)", "INSERT INTO sale VALUES (0, 4, 999), (30000, 4, 999)",
              "SAVEPOINT undone", "DELETE FROM sale WHERE id % 100 = 99", "ROLLBACK TO undone"]
SERIALIZABLE = "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"


def test_pushed_down_scans_give_the_results_of_one_node(cluster, member, outsider):
    reference = Node()
    for node in reference, outsider:
        node.create_database("sales").sql(*SCHEMA)
    outsider.database("sales").sql("ALTER TABLE sale SPLIT AT VALUES (5000), (10000), (15000)")
    outsider.wait_for("SELECT count(*) FROM aerolith.jobs WHERE kind = 'shard move' AND state = 'running'", 0)
    expected, cursor = (node.database("sales").connect().cursor() for node in (reference, outsider))
    too_many_writes = "UPDATE sale SET price = price + 1, note = note || note"
    for statement in STATEMENTS + ["SELECT above(990), total(990)"]:
        for before in [], OWN_WRITES, [SERIALIZABLE, *OWN_WRITES], ["SET LOCAL ROLE cashier"]:
            equal((statement, in_transaction(cursor, *before, statement, STATE)),
                  (statement, in_transaction(expected, *before, statement, STATE)))
            if statement in STATEMENTS:
                plan = str(in_transaction(cursor, *before, f"EXPLAIN ANALYZE {statement}")[-1])
                rows = [int(each) for each in re.findall(r"Node \d: parts=[1-9]\d* rows=(\d+)", plan)]
                assert rows and sum(rows) < 50, (statement, before, plan)
    for statements in [too_many_writes, STATE], ["ALTER TABLE sale ADD tax int DEFAULT 1", "SELECT sum(tax) FROM sale"]:
        equal(in_transaction(cursor, *statements), in_transaction(expected, *statements))
    reference.kill()


def test_the_gateway_applies_the_conditions_that_need_the_session(cluster, member, outsider):
    cursor = outsider.database("sales").connect().cursor()
    query = "SELECT id FROM sale WHERE price = 999 AND shop NOT IN (SELECT id FROM shop WHERE id > 2) ORDER BY id"
    equal(outsider.database("sales").sql(query), [(id,) for id in range(999, 20000, 1000) if id % 7 <= 2])
    plan = str(in_transaction(cursor, f"EXPLAIN ANALYZE {query}")[-1])
    rows = [int(each) for each in re.findall(r"Node \d: parts=[1-9]\d* rows=(\d+)", plan)]
    assert rows and sum(rows) < 50, plan
    assert "Gather" not in str(in_transaction(cursor, "EXPLAIN SELECT id FROM sale WHERE total(id) = 1 LIMIT 500")[-1])
    # A function must not see the rows that the policy hides.
    spy = """CREATE FUNCTION spy(shop int) RETURNS bool STABLE COST 0.001 LANGUAGE plpgsql
             AS 'BEGIN ASSERT shop NOT IN (2, 5); RETURN true; END'"""
    outsider.database("sales").sql(spy)
    equal(in_transaction(cursor, "SET LOCAL ROLE cashier", "SELECT count(*) FROM sale WHERE spy(shop)")[-1],
          [(sum(id % 7 not in (2, 5) for id in range(1, 20001)),)])


def test_a_model_predicts_where_the_rows_are(cluster, member, outsider):
    sales = outsider.database("sales")
    query = "SELECT count(*) FROM sale s WHERE predict('cheap', s.*) AND predict_probability('cheap', true, s.*) > 0.5"
    for below in 500, 100:
        sales.sql(f"""CREATE OR REPLACE MODEL cheap OPTIONS (model_type = 'boosted_tree_classifier', max_iterations = 2, learn_rate = 1,
                      data_split_method = 'no_split') AS SELECT price, price < {below} AS label FROM sale WHERE id <= 1000""")
        equal(sales.value(query), 20 * below)
    plan = str(sales.sql(f"EXPLAIN ANALYZE {query}"))
    rows = [int(each) for each in re.findall(r"Node \d: parts=[1-9]\d* rows=(\d+)", plan)]
    assert rows and sum(rows) < 50, plan


def test_the_input_of_a_join_runs_once(cluster, member, outsider):
    join = "SELECT count(*) FROM sale JOIN (SELECT nextval('tickets') k FROM generate_series(1, 3) OFFSET 0) s ON shop = k"
    # The new sequence keeps the other nodes from running the plan.
    equal(outsider.database("sales").value("BEGIN", "CREATE SEQUENCE tickets", join, "SELECT currval('tickets')"), 3)


def test_only_needed_rows_raise_errors(cluster, member, outsider):
    sales = outsider.database("sales")
    query = "SELECT id FROM sale WHERE price = 999 AND shop = 4 AND 1 / (id - 15999) < 1"
    equal(sales.sql(query + " LIMIT 1"), [(1999,)])
    sales.fails("22012", query)
    query = "SELECT id FROM sale WHERE price * id = 100 OR price * id = 15999 * 999 AND (note || '&&')::tsquery IS NULL"
    equal(sales.sql(query + " LIMIT 1"), [(10,)])
    sales.fails("42601", query)


def test_a_cached_plan_follows_its_runtime_constants(cluster, member, outsider):
    cursor = outsider.database("sales").connect().cursor()
    cursor.execute("PREPARE shops AS SELECT array_agg(shop) FROM (SELECT shop FROM sale GROUP BY 1 ORDER BY 1) s")
    for closed in 0, 6:
        session = f"SET LOCAL ROLE cashier; SET LOCAL app.closed = {closed}"
        equal(in_transaction(cursor, session, "EXECUTE shops")[-1], [(sorted(set(range(7)) - {2, closed}),)])
        plan = str(in_transaction(cursor, session, "EXPLAIN ANALYZE EXECUTE shops")[-1])
        assert re.search(r"Node \d: parts=[1-9]", plan), plan
    sales = outsider.database("sales")
    query = "SELECT count(*) FROM sale WHERE CASE WHEN price < {} THEN shop = current_setting('app.unset')::int END"
    equal(sales.value(query.format(0)), 0)
    sales.fails("42704", query.format(1))
    sales.sql("CREATE SEQUENCE unused", "UPDATE sale SET note = '' WHERE CASE WHEN price < 0 THEN id = (SELECT nextval('unused')) END")
    equal(sales.value("SELECT nextval('unused')"), 1)


def test_a_cached_plan_follows_the_format_settings(cluster, member, outsider):
    cursor = outsider.database("sales").connect().cursor()
    for setting, condition in [
            ("quote_all_identifiers = on", "quote_ident('s' || shop) <> 's' || shop"),
            ("array_nulls = off", "(('{NULL,' || id || '}')::text[])[1] IS NOT NULL"),
            ("timezone_abbreviations = 'India'",
             "('2020-01-01 10:00:0' || shop || ' IST')::timestamptz < '2020-01-01 06:00+00'")]:
        cursor.execute(f"DEALLOCATE ALL; PREPARE matches AS SELECT count(*) FROM sale WHERE {condition}")
        equal(in_transaction(cursor, "EXECUTE matches")[-1], [(0,)])
        equal(in_transaction(cursor, f"SET LOCAL {setting}", "EXECUTE matches")[-1], [(20000,)])
        plan = str(in_transaction(cursor, f"SET LOCAL {setting}", "EXPLAIN ANALYZE EXECUTE matches")[-1])
        assert re.search(r"Node \d: parts=[1-9]", plan), plan


def test_serializable_transactions_track_pushed_down_reads(cluster, member, outsider):
    first, second = (outsider.database("sales").connect().cursor() for _ in range(2))
    for key in 2000, 7000, 12000, 17000:  # one in each shard
        first.execute(f"BEGIN; {SERIALIZABLE}; SELECT sum(price) FROM sale; UPDATE shop SET name = name WHERE id = 1")
        second.execute(f"""BEGIN; {SERIALIZABLE}; SELECT name FROM shop;
                           UPDATE sale SET price = price + 1 WHERE id = {key}; COMMIT""")
        try:
            first.execute("COMMIT")
            raise AssertionError(f"the write skew with row {key} has committed")
        except first.connection.OperationalError as error:
            equal(error.pgcode, "40001")

"""Compares incremental materialized views with their queries, at the timestamps that the views report.

AEROLITH_SEED and AEROLITH_ROUNDS select other generated queries and longer runs.
"""

import collections
import contextlib
import os
import random

import psycopg2
from servers import PG_BIN, Cluster, Node, equal, is_failover_error, run, run_tests, wait_until

SEED = int(os.environ.get("AEROLITH_SEED", 1))
ROUNDS = int(os.environ.get("AEROLITH_ROUNDS", 4))

COLUMNS = "id int, k int, n numeric, f float8, s text COLLATE \"en-x-icu\", at timestamptz, i interval, j jsonb"
# The floats add up exactly in any order, so that the results can be compared as text.
VALUES = dict(k="0|1|2|3|4", n="1|1.50|-2.125|1e40|7|0.0|-3|NaN|Infinity", f="0.5|-3|1024.25|0|7|-Infinity",
              s="a|B|b|é|" + "long" * 700, at="2026-01-01 10:10Z|2026-01-01 10:50Z|2026-01-01 23:30Z",
              i="1 day|-90 min|2 mons 1s", j='{"a": 1}|{"a": "x"}|[]')
GROUPS = ["@.k", "@.k % 2", "@.s", "@.n", "@.j->>'a'", "date_trunc('hour', @.at)", "@.at::date",
          "date_bin('30 min', @.at, '2026-01-01Z')"]
AGGREGATES = ["count(*)", "count(@.s)", "sum(@.k) FILTER (WHERE @.f > 0)", "max(@.k) - min(@.id)", "min(@.s)",
              "max(@.s)", "max(@.at)", "count(DISTINCT @.s)", "sum(DISTINCT @.k)", "bool_and(@.k > 0)", "bit_or(@.k)",
              "approx_count_distinct(@.id)", *(f"{f}(@.{c})" for f in ("sum", "avg", "min", "max") for c in "knfi")]
FILTERS = ["true", "true", "@.k > 1", "@.s IS NOT NULL", "@.n BETWEEN -3 AND 5 OR @.k IN (0, 4)"]
JOINS = ["INNER", "INNER", "LEFT", "RIGHT", "FULL"]
TABLES = ["keyed", "keyless", "parted"]


def create_tables(db, options=""):
    db.sql(f"CREATE TABLE keyed ({COLUMNS}, PRIMARY KEY (id)) {options}", f"CREATE TABLE keyless ({COLUMNS})",
           f"CREATE TABLE parted ({COLUMNS}) PARTITION BY LIST (k)", "CREATE INDEX ON keyless (k)",
           "CREATE TABLE part1 PARTITION OF parted FOR VALUES IN (0, 1)", f"CREATE TABLE part2 (gone int, {COLUMNS})",
           "ALTER TABLE part2 DROP gone", "ALTER TABLE parted ATTACH PARTITION part2 DEFAULT",
           "CREATE VIEW united AS SELECT * FROM keyed WHERE k <> 2 UNION ALL SELECT * FROM parted")


def random_query(dice):
    aliases = "abc"[:dice.randint(1, 3)]

    def some(choices, least, most):
        return [each.replace("@", dice.choice(aliases)) for each in dice.sample(choices, dice.randint(least, most))]

    source = f"{dice.choice([*TABLES, 'united'])} a"
    for left, right in zip(aliases, aliases[1:]):
        source += f" {dice.choice(JOINS)} JOIN {dice.choice([*TABLES, 'united'])} {right} ON {right}.id = {left}.{dice.choice(['k', 'id'])}"
    source += f" WHERE {some(FILTERS, 1, 1)[0]}"
    if dice.random() < 0.25:
        items = some([*GROUPS, "@.j", "@.f"], 1, 3)
    else:
        groups = some(GROUPS, 0, 2)
        items = groups + some(AGGREGATES, 2, 7)
        source += f" GROUP BY {', '.join(groups)}" * bool(groups) + dice.choice(["", "", " HAVING count(*) % 3 > 0"])
    return f"SELECT {', '.join(f'{item} AS c{n}' for n, item in enumerate(items))} FROM {source}"


def random_write(dice):
    def value(column):
        return "NULL" if dice.random() < 0.1 else f"'{dice.choice(VALUES[column].split('|'))}'"

    table, column = dice.choice(TABLES), dice.choice([*VALUES])
    rows = ", ".join(f"({dice.randrange(12)}, {', '.join(map(value, VALUES))})" for _ in range(3))
    return dice.choice([f"INSERT INTO {table} VALUES {rows} ON CONFLICT DO NOTHING",
                        f"UPDATE {table} SET {column} = {value(column)} WHERE id % 5 = {dice.randrange(5)}",
                        f"DELETE FROM {table} WHERE id % 6 = {dice.randrange(6)}"])


def create(db, name, query):
    db.sql(f"CREATE MATERIALIZED VIEW {name} WITH (incremental) AS {query}")


def status(column, name):
    return f"SELECT {column} FROM aerolith.incremental_views WHERE view = '{name}'::regclass"


def catch_up(db):
    now = db.value("SELECT (pg_current_wal_lsn() - '0/0') / 4")
    db.wait_for(f"SELECT view, error FROM aerolith.incremental_views WHERE coalesce(exact_at, 0) < {now}", [])


def rows_read(db):
    catch_up(db)
    catch_up(db)  # A round's commit can be visible before its statistics, so wait for the next round.
    return db.value("SELECT sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) FROM pg_stat_user_tables")


def compare(db, name, query):
    (exact_at, rows), = db.sql(status(f"exact_at, ARRAY(SELECT v::text FROM {name} v)", name))
    expected = collections.Counter(
        row for row, in db.sql(f"SELECT q::text FROM ({query}) q AS OF SYSTEM TIME {exact_at}"))
    actual = collections.Counter(rows)
    assert actual == expected, f"seed {SEED}: {query}\nlacks {expected - actual}\nhas extra {actual - expected}"


def check_generated(db, dice, count, rounds, interrupt):
    views = {f"v{n}": random_query(dice) for n in range(count)}
    for name, query in views.items():
        db.sql(*(random_write(dice) for _ in range(4)))
        create(db, name, query)
    catch_up(db)
    for number in range(rounds):
        for name, query in views.items():
            try:
                db.sql("BEGIN", *(random_write(dice) for _ in range(3)), dice.choice(["COMMIT"] * 5 + ["ROLLBACK"]))
                compare(db, name, query)
            except psycopg2.Error as error:
                assert is_failover_error(error), error
        if number == rounds // 2:
            interrupt()
            catch_up(db)
    catch_up(db)
    for name, query in views.items():
        compare(db, name, query)
        assert db.value(status("rebuilds", name)) == 1, f"seed {SEED}: {query} was rebuilt"


@contextlib.contextmanager
def database(node, name):
    yield node.create_database(name)
    node.sql(f"DROP DATABASE {name} WITH (FORCE)")


def test_generated_queries_and_crash(node):
    with database(node, "generated") as db:
        create_tables(db)
        check_generated(db, random.Random(SEED), 8, ROUNDS, lambda: (node.kill(), node.start()))


def test_views_over_views(node):
    with database(node, "nested") as db:
        dice = random.Random(SEED)
        create_tables(db)
        inner = "SELECT k, count(*) AS n, max(id) AS id FROM parted GROUP BY k"
        outer = "SELECT DISTINCT i.n, s FROM {} i LEFT JOIN keyed USING (id)".format
        create(db, "below", inner)
        create(db, "above", outer("below"))
        for change in ["SELECT", "SELECT", "REFRESH MATERIALIZED VIEW below", "SELECT"]:
            db.sql(change, *(random_write(dice) for _ in range(10)), "SELECT aerolith.await_view('above')")
            equal(db.sql("TABLE above ORDER BY 1, 2"), db.sql(outer(f"({inner})") + " ORDER BY 1, 2"))
        with database(node, "restored") as restored:
            run(PG_BIN / "psql", "-XvON_ERROR_STOP=1", restored.conninfo, input=run(PG_BIN / "pg_dump", db.conninfo))
            equal(restored.sql("TRUNCATE parted", "SELECT aerolith.await_view('above')", "TABLE above"), [])
        db.sql("REFRESH MATERIALIZED VIEW below WITH NO DATA")
        db.wait_for(status("error LIKE '%has not been populated%'", "above"))


def test_queries_are_answered_from_views(node):
    """Compares each query with itself in one snapshot, with and without the use of views."""
    with database(node, "rewritten") as db, contextlib.closing(db.connect()) as connection:
        dice, cursor, used = random.Random(SEED), connection.cursor(), 0
        create_tables(db)
        db.sql(*(random_write(dice) for _ in range(60)))
        for number in range(3 * ROUNDS):
            source = dice.choice([f"{dice.choice(TABLES)} a", "keyed a JOIN parted b ON b.id = a.k"])
            groups, aggregates, conditions = ([each.replace("@", "a") for each in dice.sample(choices, count)]
                                              for choices, count in [(GROUPS[:3] + GROUPS[4:], 2), (AGGREGATES, 4), (FILTERS, 2)])

            def query(groups, aggregates, condition):
                items = ", ".join(f"{item} AS c{n}" for n, item in enumerate(groups + aggregates))
                return f"SELECT {items} FROM {source} WHERE {condition}" + f" GROUP BY {', '.join(groups)}" * bool(groups)

            create(db, "v", query(groups, aggregates, conditions[0]))
            for own_write in ["SELECT"] * 5 + [random_write(dice)]:
                db.sql(random_write(dice), *["SELECT aerolith.await_view('v')"] * (dice.random() < 0.7))
                condition = dice.choice([conditions[0], conditions[1], f"({conditions[0]}) AND {groups[0]} IS NOT NULL"])
                text = query(groups[:dice.randint(0, 2)], dice.sample(aggregates, dice.randint(1, 2)), condition)
                cursor.execute(f"BEGIN ISOLATION LEVEL REPEATABLE READ; {own_write}; EXPLAIN {text}")
                used += " on v" in str(cursor.fetchall())
                cursor.execute(text)
                actual = collections.Counter(map(str, cursor.fetchall()))
                cursor.execute(f"SET LOCAL aerolith.view_staleness = -1; {text}")
                assert actual == collections.Counter(map(str, cursor.fetchall())), f"seed {SEED}: {text}"
                cursor.execute("ROLLBACK")
            db.sql("DROP MATERIALIZED VIEW v")
        print(used, "queries used a view")
        assert used > 0


def test_staleness_and_privileges_of_rewritten_queries(node):
    with database(node, "stale") as db:
        query, stale = "SELECT k, count(*) FROM t GROUP BY k", "SET aerolith.view_staleness = '1h'"
        db.sql("CREATE TABLE t AS SELECT 1 AS k FROM generate_series(1, 5000)", "ANALYZE", "CREATE ROLE reader")
        create(db, "v", query)
        catch_up(db)
        job = db.value(status("job", "v"))
        db.sql(f"PAUSE JOB {job}")
        db.wait_for(f"SELECT state FROM aerolith.jobs WHERE job = {job}", "paused")
        db.sql("INSERT INTO t VALUES (1)")
        equal((db.sql(query), db.sql(stale, query)), ([(1, 5001)], [(1, 5000)]))
        equal(db.sql(stale, "BEGIN; INSERT INTO t VALUES (1)", query), [(1, 5002)])
        db.fails("42501", stale, "GRANT SELECT ON v TO reader", "SET ROLE reader", query)
        equal(db.sql(stale, "GRANT SELECT ON t TO reader; ALTER TABLE t ENABLE ROW LEVEL SECURITY", "SET ROLE reader", query), [])


def test_work_follows_the_changes(node):
    with database(node, "work") as db:
        query = "SELECT name, count(*), min(x), sum(x) FROM fact JOIN dim ON dim.id = x % 1000 GROUP BY name"
        db.sql("ALTER DATABASE work SET work_mem = '64kB'", "CREATE TABLE fact (x int PRIMARY KEY)",
               "CREATE TABLE dim (id int PRIMARY KEY, name text)")
        create(db, "v", query)
        db.sql("CREATE UNIQUE INDEX ON v (name)")
        catch_up(db)
        db.sql("INSERT INTO dim SELECT g, g % 500 FROM generate_series(0, 999) g;"
               "INSERT INTO fact SELECT generate_series(1, 4000)", "ANALYZE")
        before = rows_read(db)
        db.sql("DELETE FROM fact WHERE x = 7")
        assert rows_read(db) - before < 10
        compare(db, "v", query)
        create(db, "duplicates", "SELECT x > 0 FROM fact")
        catch_up(db)
        db.sql("DELETE FROM fact WHERE x > 2")
        db.wait_for("TABLE duplicates", [(True,), (True,)])
        equal(db.value("SELECT max(rebuilds) FROM aerolith.incremental_views"), 1)


def test_update_beyond_write_memory(_):
    db = Node("--write-memory=16KB")
    query = "SELECT id, max(v), sum(v) FROM t GROUP BY id"
    db.sql("CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t SELECT generate_series(1, 1000), 0")
    create(db, "v", query)
    for change in "UPDATE t SET v = 1 WHERE id <= 100", "DELETE FROM t WHERE id > 500":
        catch_up(db)
        db.sql(change)
        catch_up(db)
        compare(db, "v", query)


def test_schema_changes(node):
    with database(node, "changes") as db:
        create_tables(db)
        query = "SELECT date_trunc('day', at, 'Asia/Tokyo'), sum(k) FROM united GROUP BY 1"
        db.sql("SET timezone = 'Asia/Tokyo'", "CREATE MATERIALIZED VIEW v WITH (incremental) AS "
               "SELECT date_trunc('day', at), sum(k) FROM united GROUP BY 1")
        insert = "INSERT INTO parted (k, at) VALUES (1, '2026-01-01 23:30Z'), (3, '2026-01-01 10:00Z')"
        for change in ["SELECT", "ALTER TABLE parted ADD extra int", "TRUNCATE part1", "VACUUM FULL v",
                       "REFRESH MATERIALIZED VIEW v", "ALTER TABLE parted DETACH PARTITION part1",
                       "CREATE UNIQUE INDEX ON v (date_trunc); REFRESH MATERIALIZED VIEW CONCURRENTLY v",
                       "CREATE OR REPLACE VIEW united AS SELECT * FROM parted WHERE k = 3"]:
            db.sql(change, insert)
            catch_up(db)
            compare(db, "v", query)
        with database(node, "dumped") as dumped:
            run(PG_BIN / "psql", "-XvON_ERROR_STOP=1", dumped.conninfo, input=run(PG_BIN / "pg_dump", db.conninfo))
            node.sql("CREATE DATABASE copied TEMPLATE changes")
            for other in (dumped, node.database("copied")):
                other.sql(insert)
                catch_up(other)
                compare(other, "v", query)
        db.sql("DROP MATERIALIZED VIEW v")
        node.sql("DROP DATABASE copied WITH (FORCE)")
        node.wait_for("SELECT count(*) FROM pg_replication_slots", 0)


def test_schema_changes_without_a_rewrite(node):
    with database(node, "unwritten") as db:
        db.sql("CREATE TABLE p (a int)", "CREATE TABLE c (a int, b int GENERATED ALWAYS AS (a * 2) VIRTUAL)",
               "INSERT INTO c VALUES (1)")
        create(db, "v", "SELECT a FROM p UNION ALL SELECT b FROM c")
        catch_up(db)
        db.sql("ALTER TABLE c ALTER b SET EXPRESSION AS (a * 3)")
        db.wait_for("TABLE v", [(3,)])
        db.sql("ALTER TABLE c INHERIT p")
        db.wait_for("TABLE v ORDER BY a", [(1,), (3,)])


def test_errors_and_privileges(node):
    with database(node, "errors") as db:
        db.sql("CREATE ROLE analyst", "CREATE TABLE t (x int)", "GRANT SELECT ON t TO analyst",
               "GRANT CREATE ON SCHEMA public TO analyst", "SET ROLE analyst",
               "CREATE MATERIALIZED VIEW v WITH (incremental) AS SELECT 12 / x FROM t")
        for fault, message, repair in [
                ("INSERT INTO t VALUES (0)", "division by zero", "DELETE FROM t WHERE x = 0"),
                ("REVOKE SELECT ON t FROM analyst", "permission denied", "GRANT SELECT ON t TO analyst"),
                ("ALTER TABLE t ENABLE ROW LEVEL SECURITY", "row-level security", "ALTER ROLE analyst BYPASSRLS")]:
            before = db.sql("TABLE v")
            db.sql(fault, "INSERT INTO t VALUES (4)")
            wait_until(lambda: message in (db.value(status("error", "v")) or ""), message)
            equal(db.sql("TABLE v"), before)
            db.sql(repair)
            db.wait_for("TABLE v", before + [(3,)])
        job = db.value(status("job", "v"))
        db.sql(f"PAUSE JOB {job}", "DELETE FROM t", f"RESUME JOB {job}")
        db.wait_for("TABLE v", [])


def test_failover(_):
    cluster = Cluster()
    create_tables(cluster, "WITH (sharding = 'hash', shards = 3)")

    def fail_over():
        cluster.leader().kill()
        cluster.leader()

    check_generated(cluster, random.Random(SEED + 1), 3, ROUNDS, fail_over)


def test_one_role_cannot_take_all_jobs(_):
    node = Node()
    create = "CREATE MATERIALIZED VIEW v{} WITH (incremental) AS TABLE t".format
    node.sql("CREATE ROLE greedy; CREATE ROLE modest; CREATE TABLE t (a int); GRANT SELECT ON t TO PUBLIC",
             "GRANT CREATE ON SCHEMA public TO PUBLIC", "BEGIN; SET ROLE greedy", *map(create, range(101)),
             "SET ROLE modest", create("_last"), "COMMIT")
    node.wait_for("SELECT exact_at IS NOT NULL FROM aerolith.incremental_views WHERE view = 'v_last'::regclass")
    node.wait_for("SELECT count(job) FROM aerolith.incremental_views", 51)
    node.kill()


run_tests(Node())

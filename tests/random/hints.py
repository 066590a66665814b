"""Runs generated queries with random hints, and compares each result with that of the query without hints.

AEROLITH_SCALE multiplies the number of queries.
"""

import collections
import os
import random
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import TrustingCluster, TrustingNode, equal, run_tests

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
SCALE = int(os.environ.get("AEROLITH_SCALE", 1))
pick = random.Random(SEED)
TABLES = ["plain", "parted", "heap", "guarded", "joined"]
INDEXES = ["plain_pkey", "plain_a", "plain_b_a", "plain_partial", "parted_a", "heap_b", "guarded_a", "missing"]
SCHEMA = """
    CREATE TABLE plain (id int PRIMARY KEY, a int, b int);
    CREATE INDEX plain_a ON plain (a); CREATE INDEX plain_b_a ON plain (b DESC, a);
    CREATE INDEX plain_partial ON plain (id) WHERE a < 5;
    CREATE TABLE parted (id int, a int, b int) PARTITION BY RANGE (id); CREATE INDEX parted_a ON parted (a);
    CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (20); CREATE TABLE high PARTITION OF parted DEFAULT;
    CREATE TABLE heap (id int, a int, b int); CREATE INDEX heap_b ON heap (b);
    CREATE TABLE guarded (id int PRIMARY KEY, a int, b int); CREATE INDEX guarded_a ON guarded (a);
    ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY odd ON guarded USING (id % 2 = 1);
    CREATE VIEW joined AS SELECT p.id, p.a, h.b FROM plain p LEFT JOIN heap h USING (id);
    INSERT INTO plain SELECT n, nullif(n % 13, 0), nullif(n * 7 % 31, 3) FROM generate_series(1, 60) n;
    INSERT INTO parted SELECT id, b, a FROM plain WHERE id < 45;
    INSERT INTO heap SELECT id / 2, a + 1, b FROM plain WHERE id < 30;
    INSERT INTO guarded TABLE plain;
    CREATE ROLE reader; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader; ANALYZE"""


def column(aliases):
    return f"{pick.choice(aliases)}.{pick.choice(['id', 'a', 'b'])}"


def restriction(aliases):
    form = pick.choice(["{} = {n}", "{} < {n}", "{} > {n}", "{} IN (1, {n}, 7)", "{} IS NULL", "({} = {n} OR {} = 2)",
                        "coalesce({}, 3) = 3"])
    return form.format(column(aliases), column(aliases), n=pick.randrange(12))


def query():
    """Returns a query and its aliases."""
    aliases, items = ["t0"], f"{pick.choice(TABLES)} t0"
    for number in range(1, pick.randint(1, 5)):
        alias, table = f"t{number}", pick.choice(TABLES)
        kind = pick.choice(["INNER", "INNER", "INNER", "LEFT", "LEFT", "RIGHT", "FULL", "LATERAL"])
        condition = f"{column([alias])} {'<' if number == 1 and kind == 'INNER' and pick.random() < 0.2 else '='} {column(aliases)}"
        if pick.random() < 0.3:
            condition += f" AND {restriction(aliases + [alias])}"
        if kind == "LATERAL":
            items += f" LEFT JOIN LATERAL (SELECT * FROM {table} {alias} WHERE {condition} ORDER BY 1, 2, 3 LIMIT 2) {alias} ON true"
        else:
            items += f" {kind} JOIN {table} {alias} ON {condition}"
        aliases.append(alias)
    conditions = [restriction(aliases) for _ in range(pick.randint(0, 2))] or ["true"]
    output = f"{column(aliases)}, {column(aliases)}"
    if pick.random() < 0.3:
        conditions.append(pick.choice(["EXISTS (SELECT FROM {} s WHERE s.a = {})", "NOT EXISTS (SELECT FROM {} s WHERE s.b = {})",
                                       "{1} NOT IN (SELECT id FROM {0} s WHERE a = 2)"]).format(pick.choice(TABLES), column(aliases)))
        aliases.append("s")
    form = pick.choice(["SELECT {} {}", "SELECT DISTINCT {} {}", "SELECT {}, count(*) {} GROUP BY 1, 2",
                        "SELECT {} {} ORDER BY 1 DESC, 2 LIMIT 5 OFFSET 3"])
    return form.format(output, f"FROM {items} WHERE {' AND '.join(conditions)}"), aliases


def tree(aliases):
    if len(aliases) == 1:
        return aliases[0]
    split = pick.randrange(1, len(aliases))
    return f"({tree(aliases[:split])} {tree(aliases[split:])})"


def hint(aliases):
    one, some = pick.choice(aliases + ["p", "h"]), pick.sample(aliases, pick.randint(min(2, len(aliases)), len(aliases)))
    no, names = pick.choice(["", "", "No"]), " ".join(some)
    return pick.choice([
        f"{no}{pick.choice(['Seq', 'Index', 'IndexOnly', 'Bitmap'])}Scan({one})",
        f"{pick.choice(['Index', 'IndexOnly', 'Bitmap'])}Scan({one} {pick.choice(INDEXES)})",
        f"{no}{pick.choice(['NestLoop', 'HashJoin', 'MergeJoin', 'Memoize'])}({names})",
        f"{pick.choice(['NestLoop', 'HashJoin', 'MergeJoin'])}({' '.join(aliases[:pick.randint(2, 5)])})",
        f"Leading({names})", f"Leading({tree(some)})", f"Rows({pick.choice([one, names])} #{pick.choice([1, 1000, 10**9])})",
        f"Parallel({one} {pick.randrange(4)} hard)", f"{pick.choice(['Local', 'Distributed'])}({pick.choice([one, ''])})",
        f"Set(enable_{pick.choice(['sort', 'hashagg', 'material', 'hashjoin'])} off)"])


def compare(database, count):
    print(f"seed {SEED}", flush=True)
    database.sql(SCHEMA)
    cursor = database.connect().cursor()

    def run(text):
        try:
            cursor.execute(text)
        except Exception as error:
            raise AssertionError(text) from error
        return collections.Counter(cursor.fetchall())

    cursor.execute("SET ROLE reader")
    changed = 0
    for _ in range(count):
        text, aliases = query()
        hinted = f"/*+ {' '.join(hint(aliases) for _ in range(pick.randint(1, 6)))} */ {text}"
        assert run(hinted) == run(text), hinted
        changed += run("EXPLAIN (COSTS OFF) " + hinted) != run("EXPLAIN (COSTS OFF) " + text)
    print(f"{count} queries, of which the hints changed the plan of {changed}")
    equal(changed > count / 4, True)


def test_hints_change_no_result(node, _):
    compare(node, 600 * SCALE)


def test_hints_change_no_result_in_a_cluster(_, cluster):
    compare(cluster.nodes[-1], 200 * SCALE)


run_tests(TrustingNode(), TrustingCluster(6))

"""Compares generated GraphQL queries with plain SQL of the same role, which runs once for each parent row.

AEROLITH_SEED selects the queries, AEROLITH_QUERIES their number, and AEROLITH_NODES=3 a follower with sharded tables.
"""

import json
import os
import random

from api import ApiCluster, ApiNode, equal, run_tests

SEED = int(os.environ.get("AEROLITH_SEED", 1))
QUERIES = int(os.environ.get("AEROLITH_QUERIES", 150))
IS_CLUSTER = os.environ.get("AEROLITH_NODES") == "3"
VALUES = {"n": [-1, 0, 1, 2], "s": ["", "a", "B", "it's", '"\\é'], "f": [-0.5, 0.1, 1e30], "b": [False, True]}
OPERATORS = {"eq": "=", "neq": "<>", "lt": "<", "lte": "<=", "gt": ">", "gte": ">="}
# The columns that break ties. A view has no key, so it uses all columns.
KEYS = {"team": ["id"], "player": ["part", "id"], "summary": ["n", "s", "f", "b", "id"]}
# The related table, its join column, and the join column of this table.
LINKS = {"team": ("player", "team_id", "id"), "player": ("team", "id", "team_id")}
rng = random.Random(SEED)


def literal(value):
    return cursor.mogrify("%s", [value]).decode()


def select(table, condition, order="1"):
    cursor.execute(f"SELECT * FROM {table} WHERE {condition} ORDER BY {order}")
    return [dict(zip((column.name for column in cursor.description), row)) for row in cursor.fetchall()]


def random_filter(table, depth=2):
    """Returns a filter in GraphQL and in SQL."""
    kind = rng.choice(["compare", "compare", "in", "notIn", "isNull"] + ["and", "or", "not", "link"] * depth)
    column = rng.choice(list(VALUES))
    if kind in ("and", "or"):
        parts = [random_filter(table, depth - 1) for _ in range(rng.randrange(4))]
        return ("{%s: [%s]}" % (kind, " ".join(part[0] for part in parts)),
                f" {kind} ".join(f"({part[1]})" for part in parts) or str(kind == "and"))
    if kind == "not":
        text, sql = random_filter(table, depth - 1)
        return "{not: %s}" % text, f"NOT ({sql})"
    if kind == "link" and table in LINKS:
        target, theirs, ours = LINKS[table]
        text, sql = random_filter(target, depth - 1)
        keys = ", ".join(["-1"] + [literal(row[theirs]) for row in select(target, sql)])
        return "{%s: %s}" % (target, text), f"({ours} IN ({keys})) IS TRUE"
    if kind in ("in", "notIn"):
        value = rng.sample(VALUES[column], rng.randrange(3))
        sql = " OR ".join(f"{column} = {literal(each)}" for each in value) or "false"
        sql = sql if kind == "in" else f"NOT ({sql})"
    elif kind == "isNull":
        value = rng.choice([False, True])
        sql = f"({column} IS NULL) = {value}"
    else:
        kind, value = rng.choice(list(OPERATORS)), rng.choice(VALUES[column])
        sql = f"{column} {OPERATORS[kind]} {literal(value)}"
    return "{%s: {%s: %s}}" % (column, kind, json.dumps(value)), sql


def random_arguments(table):
    """Returns the filter and order as GraphQL arguments, and as an SQL condition and sort list."""
    text, condition = random_filter(table) if rng.random() < 0.6 else ("null", "true")
    order = [(column, rng.choice(["ASC", "DESC", "ASC_NULLS_FIRST", "DESC_NULLS_LAST"]))
             for column in rng.sample(list(VALUES), rng.randrange(4))]
    ties = [(key, order[-1][1].split("_")[0] if order else "ASC") for key in KEYS[table]]
    return ("filter: %s, orderBy: [%s]" % (text, " ".join("{%s: %s}" % key for key in order)), condition,
            ", ".join(f"{column} {direction.replace('_', ' ')}" for column, direction in order + ties))


def random_row(table, depth):
    """Returns a selection set, and a function from a row to its expected value."""
    columns = rng.sample(["id", *VALUES], rng.randint(1, 3))
    text, related = "", None
    if depth and table == "team":
        text, players = random_connection("player", depth - 1)
        related = lambda row: {"player": players(f"team_id = {row['id']}")}
    elif depth and table == "player":
        text, team = random_row("team", depth - 1)
        text = "team " + text
        related = lambda row: {"team": next(map(team, select("team", f"id = {literal(row['team_id'])}")), None)}
    return ("{ %s %s }" % (" ".join(columns), text),
            lambda row: {column: row[column] for column in columns} | (related(row) if related else {}))


def random_connection(table, depth):
    """Returns a field, and a function from a join condition to its expected value."""
    arguments, condition, order = random_arguments(table)
    size, offset, step = rng.randrange(6), rng.choice([0, 0, 2]), rng.choice([1, -1]) if table in LINKS else 1
    selection, value = random_row(table, depth)

    def expected(join):
        rows = select(table, f"{join} AND ({condition})", order)
        return {"totalCount": len(rows), "nodes": [value(row) for row in rows[::step][offset:offset + size][::step]]}

    arguments += f", {'first' if step == 1 else 'last'}: {size}, offset: {offset}"
    return "%s(%s) { totalCount nodes %s }" % (table, arguments, selection), expected


def fetch(query, **variables):
    return client.post("/api/v1/graphql", {"query": query, "variables": variables}).expect(200).json["data"]["result"]


def test_nested_queries():
    for _ in range(QUERIES):
        text, expected = random_connection(rng.choice(list(KEYS)), rng.randrange(4))
        equal((text, fetch("{ result: %s }" % text)), (text, expected("true")))


def test_pagination_visits_each_row_once():
    for _ in range(QUERIES // 3):
        table, size = rng.choice(list(KEYS)), rng.randint(3, 15)
        arguments, condition, order = random_arguments(table)
        step = rng.choice([1, -1]) if table in LINKS else 1
        names = (("first", "after", "endCursor", "hasNextPage", "hasPreviousPage") if step == 1 else
                 ("last", "before", "startCursor", "hasPreviousPage", "hasNextPage"))
        query = """query ($size: Int, $at: String) { result: %s(%s, %s: $size, %s: $at) {
                       nodes { id } pageInfo { at: %s ahead: %s behind: %s } } }""" % (table, arguments, *names)
        rows, at = [{"id": row["id"]} for row in select(table, condition, order)][::step], None
        for start in range(0, len(rows) + 1, size):
            page = fetch(query, size=size, at=at)
            at = page["pageInfo"].pop("at")
            equal((query, page["nodes"][::step], page["pageInfo"]),
                  (query, rows[start:start + size], {"ahead": start + size < len(rows), "behind": start > 0}))


def create_tables():
    columns = "n int, s text COLLATE unicode, f float8, b bool, id int"
    options = "WITH (sharding = 'hash', shards = 3)" if IS_CLUSTER else ""
    node.sql(f"CREATE TABLE team ({columns} PRIMARY KEY) {options}",
             f"CREATE TABLE player ({columns}, part int, team_id int REFERENCES team, PRIMARY KEY (part, id)) {options}",
             "CREATE INDEX ON player (team_id)", "CREATE INDEX ON player (n, s)",
             "CREATE VIEW summary AS SELECT n, s, f, b, count(*)::int AS id FROM player GROUP BY 1, 2, 3, 4",
             "GRANT SELECT ON team, player, summary TO reader")
    for table, count, extra in [("team", 9, []), ("player", 70, [range(3), [None, *range(8)]])]:
        rows = [(*(rng.choice([None, *values]) for values in VALUES.values()), i, *map(rng.choice, extra))
                for i in range(count)]
        node.sql(f"INSERT INTO {table} VALUES {', '.join(map(literal, rows))}",
                 f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY", f"CREATE POLICY most ON {table} USING (id % 5 <> 3)")


print("seed", SEED)
node = ApiCluster().nodes[-1] if IS_CLUSTER else ApiNode()
client = node.create_user("reader")
cursor = node.connect().cursor()
cursor.execute("SET ROLE reader")
create_tables()
run_tests()

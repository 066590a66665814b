#!/usr/bin/env python3
"""Compares generated REST requests with equivalent SQL, which PostgreSQL runs as the same role.

The environment variables SEED and REQUESTS select other requests.
"""

import os
import random
from pathlib import Path

from api import ApiNode, equal, run_tests
from servers import Postgres

NUMBERS = ["0", "1", "2", "3", "5", "7", "15"]
TEXTS = ["Ada", "O'Neil", "a,b", 'x"y\\z', "Åsa (jr)", "red foxes", "", "null"]
COMPARISONS = {"eq": "=", "neq": "<>", "lt": "<", "lte": "<=", "gt": ">", "gte": ">=", "isdistinct": "IS DISTINCT FROM"}
SETS = {"cs": "@>", "cd": "<@", "ov": "&&"}
RANGES = SETS | {"sl": "<<", "sr": ">>", "nxr": "&<", "nxl": "&>", "adj": "-|-"}
PATTERNS = {"like": "LIKE", "ilike": "ILIKE", "match": "~", "imatch": "~*"}
SEARCHES = {"fts": "to", "plfts": "plainto", "phfts": "phraseto", "wfts": "websearch_to"}


class Field:
    """A field in both syntaxes. In `sql`, @ stands for the alias of the table."""

    def __init__(self, name, values=NUMBERS, operators=COMPARISONS, sql=None):
        self.name, self.values, self.operators, self.sql = name, values, operators, sql or "@." + name

    def of(self, alias):
        return self.sql.replace("@", alias)


ID = Field("id")
FIELDS = {
    "authors": [ID, Field("name", TEXTS), Field("mentor"), Field("active", ["true", "false"])],
    "books": [ID, Field("author"), Field("title", TEXTS), Field("price"), Field("genre", ["poetry", "travel"]),
              Field("published", ["2020-01-04"]), Field("sizes", ["{1}", "{0,1,2}", "{}"], SETS),
              Field("pages", ["[2,4)", "(0,9]"], RANGES), Field("meta", ['{"n":1}', '{"o":{}}'], {"cs": "@>"}),
              Field("meta->n", ["1", "2"], sql="(@.meta #> '{n}')"), Field("sizes->>1", ["3"], sql="@.sizes[2]::text"),
              Field("meta->list->>-2", ["1"], sql="(@.meta #>> '{list,0}')"),
              Field("meta->o->>k-1", ["Ada"], sql="(@.meta #>> '{o,k-1}')"),
              Field("shout", ["Ada!"], {"eq": "="}, sql="(@.title || '!')")],
    "covers": [ID, Field('"ink, colour"', TEXTS)],
    "shops": [ID, Field("region"), Field("number")],
    "offers": [ID, Field("writer"), Field("doubled")],
}
STOCKED = "({0}.id, {1}.region, {1}.number) IN (SELECT * FROM stock)"
# For each table: the name in a request, the target, whether it is to-one, and the join of parent {p} and child {c}.
RELATIONSHIPS = {
    "authors": [("books!author", "books", False, "{c}.author = {p}.id"),
                ("books_editor_fkey", "books", False, "{c}.editor = {p}.id"),
                ("mentor", "authors", True, "{c}.id = {p}.mentor"),
                ("authors", "authors", False, "{c}.mentor = {p}.id"),
                ("offers", "offers", False, "{c}.writer = {p}.id")],
    "books": [("authors!books_author_fkey", "authors", True, "{c}.id = {p}.author"),
              ("editor", "authors", True, "{c}.id = {p}.editor"), ("covers", "covers", True, "{c}.id = {p}.id"),
              ("shops", "shops", False, STOCKED.format("{p}", "{c}")),
              ("sequels", "books", False, "{c}.author = {p}.author AND {c}.id > {p}.id")],
    "covers": [("books", "books", True, "{c}.id = {p}.id"), ("offers", "offers", True, "{c}.id = {p}.id")],
    "shops": [("books!stock", "books", False, STOCKED.format("{c}", "{p}")),
              ("offers", "offers", False, STOCKED.format("{c}", "{p}"))],
    "offers": [("authors", "authors", True, "{c}.id = {p}.writer"),
               ("shops", "shops", False, STOCKED.format("{p}", "{c}"))],
}


def chance(probability):
    return random.random() < probability


def literal(value):
    return "'" + value.replace("'", "''") + "'"


def quoted(value):
    return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'


def comparison(field, column, quote):
    """Returns an operator with its operand, and the equivalent SQL."""
    name, operator = random.choice(list(field.operators.items()))
    values = random.choices(field.values, k=3)
    if chance(0.1):
        test = random.choice(["null", "not_null"] + ["true", "false", "unknown"] * (field.name == "active"))
        return f"is.{test}", f"{column} IS {test.replace('_', ' ')}"
    if field.operators is COMPARISONS and chance(0.2):
        return f"in.({','.join(map(quoted, values))})", f"{column} IN ({', '.join(map(literal, values))})"
    if field.values is TEXTS and chance(0.2):
        name, function = random.choice(list(SEARCHES.items()))
        return f"{name}(english).fox", f"to_tsvector('english', {column}) @@ {function}_tsquery('english', 'fox')"
    if field.values is TEXTS and chance(0.4):
        name, operator = random.choice(list(PATTERNS.items()))
        values = random.choices(["a*", "*e*", "_da"] if "like" in name else ["^a", "e.", "s$"], k=2)
    tests = [f"{column} {operator} {literal(value.replace('*', '%'))}" for value in values]
    if field.operators is COMPARISONS and name != "isdistinct" and chance(0.2):
        quantifier, connective = random.choice([("any", " OR "), ("all", " AND ")])
        return f"{name}({quantifier}).{{{','.join(map(quoted, values))}}}", connective.join(tests)
    return f"{name}.{quote(values[0])}", tests[0]


def condition(table, alias, depth=0):
    """Returns the name and the value of a filter, and the equivalent SQL."""
    prefix, negation = ("not.", "NOT ") if chance(0.4) else ("", "")
    if depth < 3 and chance(0.25):
        word = random.choice(["and", "or"])
        operands = [condition(table, alias, depth + 1) for _ in range(random.randint(1, 3))]
        tree = ",".join(name + ("" if value[0] == "(" else ".") + value for name, value, _ in operands)
        return prefix + word, f"({tree})", negation + "(" + f" {word} ".join(sql for *_, sql in operands) + ")"
    field = random.choice(FIELDS[table])
    text, sql = comparison(field, field.of(alias), quoted if depth else str)
    return field.name, prefix + text, f"{negation}({sql})"


class Resource:
    """A random selection from `table`, as query parameters and as the clauses of SQL."""

    def __init__(self, table, alias="r", depth=0, is_to_one=False):
        self.table, self.alias, self.range = table, alias, ""
        self.select, self.parameters, self.outputs, self.where, self.order = [], [], {}, ["true"], []
        self.inner = []
        for number, field in enumerate(random.sample(FIELDS[table], 2)):
            cast = "::text" * chance(0.2)
            self.select.append(f"{alias}_{number}:{field.name}{cast}")
            self.outputs[f"{alias}_{number}"] = field.of(alias) + cast
        while chance(0.4):
            name, value, sql = condition(table, alias)
            self.parameters.append((name, value))
            self.where.append(sql)
        for number in range(random.randint(0, max(0, 2 - depth))):
            self.embed(f"{alias}{number}", depth + 1)
        for field in (random.choice(FIELDS[table][:8]), ID):
            self.sort(field.name, field.of(alias))
        self.parameters.append(("order", ",".join(term for term, _ in self.order)))
        for word in ("limit", "offset"):
            if not is_to_one and chance(0.3):
                self.parameters.append((word, random.randrange(6 if word == "limit" else 3)))
                self.range += f" {word} {self.parameters[-1][1]}"

    def sort(self, name, sql):
        suffix = random.choice(["", ".asc", ".desc"]) + random.choice(["", ".nullsfirst", ".nullslast"])
        self.order.append((name + suffix, sql + suffix.replace(".", " ").replace("nulls", "nulls ")))

    def embed(self, alias, depth):
        name, table, is_to_one, join = random.choice(RELATIONSHIPS[self.table])
        child = Resource(table, alias, depth, is_to_one)
        child.where.append(join.format(p=self.alias, c=alias))
        is_inner, is_spread = chance(0.2), chance(0.25)
        self.select.append(f"{'...' * is_spread}{alias}:{name}{'!inner' * is_inner}({','.join(child.select)})")
        self.parameters += [(f"{alias}.{key}", value) for key, value in child.parameters]
        for key, value in (child.outputs if is_spread else {alias: child.row()}).items():
            rows = child.query(f"to_jsonb({value})")
            self.outputs[key] = rows if is_to_one else "ARRAY" + rows
        if is_inner:
            self.inner.append("EXISTS " + child.query("1"))
        elif chance(0.15):
            self.parameters.append((alias, "is.null"))
            self.where.append("NOT EXISTS " + child.query("1"))
        if is_to_one and chance(0.3):
            self.sort(f"{alias}(id)", child.query(f"{alias}.id"))

    def row(self):
        return "jsonb_build_object(" + ", ".join(f"'{key}', {sql}" for key, sql in self.outputs.items()) + ")"

    def source(self):
        return f"FROM {self.table} {self.alias} WHERE {' AND '.join(self.where + self.inner)}"

    def query(self, value):
        return f"(SELECT {value} {self.source()} ORDER BY {', '.join(sql for _, sql in self.order)}{self.range})"


def seeds(share):
    first = int(os.environ.get("SEED", 0))
    for seed in range(first, first + int(int(os.environ.get("REQUESTS", 250)) * share)):
        random.seed(seed)
        yield seed


def column_of(oracle, sql):
    oracle.execute(sql)
    return [row[0] for row in oracle.fetchall()]


def compare(response, expected, *context):
    assert response.json == expected, "\n".join(map(str, [*context, response.json, expected]))


def test_reads(client, oracle):
    for seed in seeds(0.7):
        path = random.choice([*FIELDS, "books", "rpc/books_after"])
        root = Resource(path if path in FIELDS else "books")
        root.where += [] if path in FIELDS else ["r.id > 3"]
        query, counts = [("select", ",".join(root.select)), *root.parameters], chance(0.4)
        response = client.get(f"/api/v1/rest/{path}", query=query, headers={"Prefer": "count=exact" * counts})
        total = column_of(oracle, f"SELECT count(*) {root.source()}")[0] if counts else "*"
        if counts and dict(query).get("offset", 0) > total:
            response.expect(416, "PGRST103")
            continue
        compare(response, column_of(oracle, root.query(root.row())), seed, path, query)
        equal((seed, response.headers["Content-Range"].split("/")[1]), (seed, str(total)))


def test_aggregates(client, oracle):
    for seed in seeds(0.15):
        table = random.choice(list(FIELDS))
        key, function = random.choice(FIELDS[table][:8]), random.choice(["count", "sum", "avg", "min", "max"])
        name, value, where = condition(table, "r")
        query = [("select", f"k:{key.name},id.{function}()::int,n:count()"), ("order", key.name), (name, value)]
        rows = f"SELECT {key.of('r')} k, {function}(id)::int, count(*) n FROM {table} r WHERE {where} GROUP BY 1"
        expected = column_of(oracle, f"SELECT to_json(g) FROM ({rows}) g ORDER BY k")
        compare(client.get(f"/api/v1/rest/{table}", query=query), expected, seed, table, query)


def test_updates(client, oracle):
    for seed in seeds(0.15):
        root, day = Resource("books"), f"2020-01-0{random.randint(1, 9)}"
        query = [("select", ",".join(root.select)), ("id", "gt.0"), *root.parameters]
        inner, root.inner = root.inner, []  # These restrict the response, not the change.
        response = client.patch("/api/v1/rest/books", {"published": day}, query=query,
                                headers={"Prefer": "return=representation"})
        change = f"UPDATE books SET published = '{day}' WHERE id IN {root.query('r.id')} RETURNING *"
        root.table, root.where, root.range = "changed", ["true", *inner], ""
        compare(response, column_of(oracle, f"WITH changed AS ({change}) {root.query(root.row())}"), seed, query)


def main():
    node, postgres = ApiNode(), Postgres()
    for server in (node, postgres):
        server.sql((Path(__file__).parent / "rest_schema.sql").read_text())
    oracle = postgres.connect().cursor()
    oracle.execute("SET ROLE reader")
    run_tests(node.client("reader"), oracle)


main()

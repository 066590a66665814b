#!/usr/bin/python3
"""compare.py COUNT: compares generated graph patterns with joins and recursive queries, and searches and algorithms with
NetworkX. Then dumps and restores the graph and views over the patterns.

It connects as the PG* variables specify, and creates the databases `graphs` and `graphs_restored`.
"""
import collections
import os
import random
import subprocess
import sys

import networkx
import psycopg2
from networkx.algorithms.link_analysis.pagerank_alg import _pagerank_python  # networkx.pagerank needs SciPy

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
pick = random.Random(SEED)

# The keys of a and b have one type. That of c has two columns, and the table ca references another column of c.
SCHEMA = """
    CREATE TABLE a (id int PRIMARY KEY, name text, w int); CREATE TABLE b (LIKE a INCLUDING ALL);
    CREATE TABLE c (id int UNIQUE, name text, w int, tag text, n bigint, PRIMARY KEY (tag, n));
    CREATE TABLE aa (name text PRIMARY KEY, w int, s int, d int); CREATE INDEX ON aa (s); CREATE INDEX ON aa (d);
    CREATE TABLE ab (name text PRIMARY KEY, w int, s bigint, d smallint); CREATE TABLE ba (LIKE aa INCLUDING ALL);
    CREATE TABLE bc (name text PRIMARY KEY, w int, s int, d int, tag text GENERATED ALWAYS AS ('t' || (d % 2)::text) STORED,
                     n int GENERATED ALWAYS AS (d / 2) STORED);
    CREATE TABLE ca (LIKE aa INCLUDING ALL);
    CREATE VIEW vertices AS SELECT name, w, '{a,ab}'::text[] labels FROM a UNION ALL SELECT name, w, '{b,ab}' FROM b
        UNION ALL SELECT name, w, '{c}' FROM c;
    CREATE VIEW edges AS """ + " UNION ALL ".join(
    f"SELECT e.name, e.w, '{{{s}{d},from_{s}}}'::text[] labels, s.name s, d.name d FROM {s}{d} e JOIN {s} s ON s.id = e.s JOIN {d} d ON d.id = e.d"
    for s, d in ("aa", "ab", "ba", "bc", "ca"))
GRAPH = """
    CREATE PROPERTY GRAPH g VERTEX TABLES (a LABEL a LABEL ab, b LABEL b LABEL ab, c) EDGE TABLES (
        aa SOURCE KEY (s) REFERENCES a DESTINATION KEY (d) REFERENCES a DEFAULT LABEL LABEL from_a,
        ab SOURCE KEY (s) REFERENCES a DESTINATION KEY (d) REFERENCES b DEFAULT LABEL LABEL from_a,
        ba SOURCE KEY (s) REFERENCES b DESTINATION KEY (d) REFERENCES a DEFAULT LABEL LABEL from_b,
        bc SOURCE KEY (s) REFERENCES b DESTINATION KEY (n, tag) REFERENCES c (n, tag) DEFAULT LABEL LABEL from_b,
        ca SOURCE KEY (s) REFERENCES c (id) DESTINATION KEY (d) REFERENCES a DEFAULT LABEL LABEL from_c)"""
VERTEX_LABELS, EDGE_LABELS = ["a", "b", "c", "ab"], ["aa", "ab", "ba", "bc", "ca", "from_a", "from_b"]
SMALL = 4  # vertices in each table


def connect(database):
    connection = psycopg2.connect(dbname=database)
    connection.autocommit = True
    return connection.cursor()


def rows(cursor, query):
    try:
        cursor.execute(query)
    except psycopg2.Error as error:
        return collections.Counter([str(error)])
    return collections.Counter(cursor.fetchall())


def fill(cursor, vertices, edges_by_table):
    """Some edges have a NULL or a missing vertex."""
    cursor.execute("TRUNCATE a, b, c, aa, ab, ba, bc, ca")
    for table in "abc":
        key = ", 't' || i % 2, i / 2" if table == "c" else ""
        cursor.execute(f"INSERT INTO {table} SELECT i, '{table}' || i, abs(hashint4(i + {pick.randrange(999)}) % 5){key} "
                       f"FROM generate_series(0, {vertices - 1}) i")
    for table, count in edges_by_table.items():
        def end():
            return "NULL" if pick.random() < 0.02 else pick.randrange(vertices + (pick.random() < 0.2))
        values = ", ".join(f"('{table}{i}', {pick.randrange(5)}, {end()}, {end()})" for i in range(count))
        cursor.execute(f"INSERT INTO {table} (name, w, s, d) VALUES {values}")
    cursor.execute("ANALYZE")


def label_expression(labels, depth=0):
    """Returns it as a pattern, and as a condition on `{0}.labels`."""
    form = pick.random()
    if form < 0.6 or depth == 2:
        label = pick.choice(labels)
        return label, f"'{label}' = ANY ({{0}}.labels)"
    if form < 0.65:
        return "%", "true"
    one, other = label_expression(labels, depth + 1), label_expression(labels, depth + 1)
    if form < 0.75:
        return f"!({one[0]})", f"NOT ({one[1]})"
    symbol, word = pick.choice([("|", "OR"), ("|", "OR"), ("&", "AND")])
    return f"({one[0]}{symbol}{other[0]})", f"({one[1]} {word} {other[1]})"


def element(variable, labels):
    """Returns the contents of an element pattern, and its condition on the row `variable`."""
    text, conditions = variable, ["true"]
    if pick.random() < 0.25:
        pattern, condition = label_expression(labels)
        text += pick.choice([":", " IS "]) + pattern
        conditions.append(condition.format(variable))
    if pick.random() < 0.3:
        named = [f"name = '{pick.choice('ab')}{pick.randrange(SMALL)}'"] * 2 if labels is VERTEX_LABELS else []
        conditions.append(f"{variable}." + pick.choice(named + [f"w {pick.choice(['<', '>', '<>'])} {pick.randrange(5)}"]))
        text += " WHERE " + conditions[-1]
    return text, " AND ".join(conditions)


def edge(variable):
    """Returns an edge pattern, and a query for its matches (l, r, name, w)."""
    filler, condition = element(variable, EDGE_LABELS)
    right = f"SELECT s l, d r, name, w FROM edges {variable} WHERE {condition}"
    left = f"SELECT d l, s r, name, w FROM edges {variable} WHERE {condition}"
    return pick.choice([(f"-[{filler}]->", right)] * 2 + [(f"<-[{filler}]-", left), (f"-[{filler}]-", f"{right} UNION ALL {left} AND s <> d")])


def repetition(number, is_shortest):
    """Returns a quantified pattern, and a query for its paths (l, r, length, names)."""
    pattern, step = edge(f"e{number}")
    length = 1
    if pick.random() < 0.3:
        (middle, condition), (second, next_step) = element(f"m{number}", VERTEX_LABELS), edge(f"f{number}")
        pattern, length = f"({pattern}({middle}){second})", 2
        step = (f"SELECT x.l, y.r, x.name FROM ({step}) x JOIN vertices m{number} ON m{number}.name = x.r AND {condition} "
                f"JOIN ({next_step}) y ON y.l = x.r")
    low = pick.randint(0, 2)
    high = None if is_shortest and pick.random() < 0.6 else low + pick.randint(0, 2 // length)
    pattern += {(0, None): "*", (1, None): "+"}.get((low, high), f"{{{low},{'' if high is None else high}}}")
    most = 3 * SMALL + low if high is None else high
    return pattern, (f"WITH RECURSIVE w(l, r, n, used) AS (SELECT name, name, 0, '{{}}'::text[] FROM vertices UNION "
                     f"{'' if is_shortest else 'ALL'} SELECT w.l, s.r, n + 1, used{'' if is_shortest else ' || s.name'} "
                     f"FROM w JOIN ({step}) s ON s.l = w.r WHERE n < {most}) "
                     f"SELECT l, r, n * {length} length, nullif(array_to_string(used, ','), '') AS name FROM w WHERE n >= {low}")


def generated_queries():
    """Returns a query with GRAPH_TABLE, and an equivalent one without."""
    prefix = pick.choice(["", "ANY SHORTEST"])
    is_shortest = prefix == "ANY SHORTEST"
    filler, condition = element("v0", VERTEX_LABELS)
    pattern, tables, conditions = f"({filler})", ["vertices v0"], [condition]
    variables, lengths, ours, theirs, searches = ["v0"], ["0"], [], [], 0
    for number in range(pick.choice([1, 1, 2, 3])):
        if searches < 2 and pick.random() < 0.6:
            text, query = repetition(number, is_shortest)
            searches += 1
            lengths.append(f"h{number}.length")
            ours.append(f"string_agg(e{number}.name, ',')")
        else:
            text, query = edge(f"e{number}")
            lengths.append("1")
            ours.append(f"e{number}.name")
        theirs.append(f"h{number}.name")
        variable = pick.choice(variables) if pick.random() < 0.15 else f"v{number + 1}"
        filler, condition = element(variable, VERTEX_LABELS)
        pattern += f"{text}({filler})"
        tables += [f"({query}) h{number}"] + [f"vertices {variable}"] * (variable not in variables)
        conditions += [condition, f"h{number}.l = {variables[-1]}.name", f"h{number}.r = {variable}.name"]
        variables.append(variable)
    ends = ["v0.name", f"{variables[-1]}.name"]
    where = pick.choice(["true", "true", f"v0.w <= {variables[-1]}.w", f"{variables[-1]}.w = 1", "v0.name IN (SELECT name FROM b)"])
    ours = ends + ["path_length(p)"] + ([] if is_shortest else ours)
    theirs = ends + ([f"min({' + '.join(lengths)})"] if is_shortest else [" + ".join(lengths)] + theirs)
    columns = ", ".join(f"{column} AS c{i}" for i, column in enumerate(ours))
    return (f"SELECT * FROM GRAPH_TABLE (g MATCH p = {prefix} {pattern} WHERE {where} COLUMNS ({columns}))",
            f"SELECT {', '.join(theirs)} FROM {', '.join(tables)} WHERE {' AND '.join(conditions + [where])}" + " GROUP BY 1, 2" * is_shortest)


def searches_by_networkx(cursor, vertices, count):
    """Yields queries with their results. The graph is large enough for lookups from both ends."""
    directed = networkx.MultiDiGraph()
    directed.add_nodes_from(range(vertices))
    cursor.execute("SELECT s, d FROM aa WHERE s < %s AND d < %s", (vertices, vertices))
    directed.add_edges_from(cursor.fetchall())
    ways = [("-[e:aa]->", directed), ("<-[e:aa]-", directed.reverse()), ("-[e:aa]-", networkx.Graph(directed))]
    for _ in range(count):
        arrow, graph = pick.choice(ways)
        sources, targets = (pick.sample(range(vertices), pick.choice([1, 1, 1, 3])) for _ in range(2))
        bound, to_all = pick.choice([None, None, 3, 8]), pick.random() < 0.15
        where = f"x.id = ANY (ARRAY{sources})" + ("" if to_all else f" AND y.id = ANY (ARRAY{targets})")
        yield (f"SELECT * FROM GRAPH_TABLE (g MATCH ANY SHORTEST (x:a){arrow}{{0,{bound or ''}}}(y:a) WHERE {where} COLUMNS (x.id, y.id, count(e)))",
               [(source, target, length) for source in sources
                for target, length in networkx.single_source_shortest_path_length(graph, source, bound).items() if to_all or target in targets])
        near = pick.choice(list(networkx.single_source_shortest_path_length(directed, sources[0], 6)))
        if near != sources[0]:
            yield (f"SELECT * FROM GRAPH_TABLE (g MATCH (x:a WHERE x.id = {sources[0]})-[e:aa]->{{1,6}}(y:a WHERE y.id = {near}) "
                   "WHERE count(DISTINCT e.d) = count(e) AND x.id <> ALL (array_agg(e.d)) COLUMNS (array_agg(e.d)::text))",
                   [("{" + ",".join(str(step[1]) for step in path) + "}",) for path in networkx.all_simple_edge_paths(directed, sources[0], near, 6)])
    yield ("SELECT min(id), count(*) FROM weakly_connected_component(g, a, aa) GROUP BY componentid",
           [(min(component), len(component)) for component in networkx.weakly_connected_components(directed)])
    for damping in (0.85, 0.5):
        ranks = _pagerank_python(directed, damping, max_iter=1000, tol=1e-15)
        yield (f"SELECT count(*) FROM pagerank(g, a, aa, {damping}) JOIN unnest(ARRAY{[ranks[v] for v in range(vertices)]}::float8[]) "
               "WITH ORDINALITY u(rank, n) ON n = id + 1 WHERE abs(pagerank / rank - 1) < 1e-6", [(vertices,)])


def main():
    count = int(sys.argv[1])
    print("seed", SEED, flush=True)
    admin = connect("postgres")
    for database in ("graphs", "graphs_restored"):
        admin.execute(f"DROP DATABASE IF EXISTS {database}")
        admin.execute(f"CREATE DATABASE {database}")
    cursor = connect("graphs")
    cursor.execute(SCHEMA)
    cursor.execute(GRAPH)
    outcomes = collections.Counter()

    def compare(query, actual, expected):
        outcomes["different" if actual != expected else "equal" if actual else "equal and empty"] += 1
        if actual != expected:
            print(f"{query[:2000]}\n  extra: {list(actual - expected)[:3]}\n  missing: {list(expected - actual)[:3]}")

    fill(cursor, 5000, {"aa": 12000})
    for query, expected in searches_by_networkx(cursor, 5000, count // 10):
        compare(query, rows(cursor, query), collections.Counter(expected))
    views = []
    for number in range(count):
        if number % 50 == 0:
            fill(cursor, SMALL, {table: pick.randint(3, 6) for table in ("aa", "ab", "ba", "bc", "ca")})
        query, equivalent = generated_queries()
        compare(query, rows(cursor, query), rows(cursor, equivalent))
        if number >= count - 50:
            views.append(query)
    views.append("SELECT name, round(pagerank::numeric, 6) FROM pagerank(g, ab, from_a, 0.5)")
    for number, query in enumerate(views):
        cursor.execute(f"CREATE VIEW view{number} AS {query}")
    expected = [rows(cursor, query) for query in views]
    cursor.execute("ALTER TABLE a RENAME name TO title; ALTER TABLE aa RENAME s TO source; ALTER TABLE b RENAME TO v0")
    dump = subprocess.run(["pg_dump", "graphs"], check=True, stdout=subprocess.PIPE,
                          env={**os.environ, "PGOPTIONS": "-c aerolith.announced_version=15"}).stdout
    subprocess.run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "graphs_restored"], input=dump, check=True, stdout=subprocess.DEVNULL)
    restored = connect("graphs_restored")
    for number, query in enumerate(views):
        compare("restored: " + query, rows(restored, f"TABLE view{number}"), expected[number])
    print(dict(outcomes))
    return outcomes["different"] > 0


if __name__ == "__main__":
    sys.exit(main())

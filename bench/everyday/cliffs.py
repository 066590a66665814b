"""Finds performance cliffs: combines operations with the contexts in which they can occur, and prints the statements that
take over three times PostgreSQL's CPU time. everyday.sh starts the servers, and loads cliffs.sql."""
import collections
import re
import statistics
import sys

from measure import measure
from server import Server

CLIFF_RATIO = 3
TEXT_PARTS = ["octet_length({v})", "length({v})", "substr({v}, {i}, 10)", "left({v}, 10)", "right({v}, 10)", "{v} LIKE 'a%'", "{v} = 'a'"]
ARRAY_PARTS = ["cardinality({v})", "array_length({v}, 1)", "{v}[{i}]", "{v}[19000 + {i}]", "{v}[{i}:{i} + 3]"]
# The columns of the table `large`, and expressions that need only a part of the value {v}.
PARTS = {
    "ascii": TEXT_PARTS, "utf8": TEXT_PARTS, "integers": ARRAY_PARTS, "strings": ARRAY_PARTS,
    "bytes": ["length({v})", "substr({v}, 200000 + {i}, 10)", "get_byte({v}, {i})", "{v} IS NULL", "pg_column_size({v})"],
    "object": ["{v} -> ('k' || {i})", "{v} #>> '{{k7,n}}'", "{v} ? 'k9'", "jsonb_typeof({v})", "{v} @> '{{\"k7\": {{}}}}'"],
    "list": ["{v} -> {i}", "{v} -> -1", "jsonb_array_length({v})"], "json_text": ["{v} -> 'k1'"],
    "words": ["length({v})", "{v} @@ 'w9999'", "{v} @@ 'w999:* & w17'", "ts_rank({v}, 'w9999')"], "pairs": ["{v} -> ('k' || {i})", "{v} ? 'k9999'"],
}
# The SQL around an expression {e} on the column {c}, and the expression's {v} and {i}.
PART_CONTEXTS = [
    ("SELECT {e} FROM large WHERE id = {{n}} % 8 + 1", "{c}", "{n}"),
    ("SELECT id FROM large WHERE ({e})::text = 'none'", "{c}", "id"),
    ("SELECT count({e}) FROM large, generate_series(1, 100) i WHERE id = 1", "{c}", "i"),
    ("DO $$ DECLARE v large.{c}%TYPE := (SELECT {c} FROM large WHERE id = 1); BEGIN FOR i IN 1..100 LOOP PERFORM {e}; END LOOP; END $$", "v", "i"),
    ("DO $$ DECLARE r record; t text; BEGIN SELECT {c} AS v INTO r FROM large WHERE id = 1; FOR i IN 1..100 LOOP t := {e}; END LOOP; END $$", "(r.v)", "i"),
]
LOOP_BODIES = [
    "n := n + i", "t := t || 'x'", "a := a || i", "a[i] := i", "s[i] := i::text", "s := s || i::text", "d := d || jsonb_build_object(i, i)",
    "d := jsonb_set(d, ARRAY[i::text], '1')", "r.note := i", "SELECT * INTO r FROM small WHERE id = i", "PERFORM FROM entry WHERE account = i",
    "SELECT count(*) INTO n FROM small WHERE parent = i", "IF EXISTS (SELECT FROM small WHERE id = i) THEN n := 1; END IF",
    "UPDATE small SET note = 'x' WHERE id = i", "UPDATE small SET note = i WHERE id = 1", "INSERT INTO small VALUES (1000 + i, i)",
    "DELETE FROM entry WHERE id = i", "FETCH c INTO r; UPDATE small SET note = 'x' WHERE CURRENT OF c", "FETCH c INTO r",
    "EXECUTE 'SELECT $1 + 1' INTO n USING i", "EXECUTE format('SELECT id FROM small WHERE id = %s', i) INTO n",
    "BEGIN n := 1 / 0; EXCEPTION WHEN division_by_zero THEN NULL; END", "BEGIN INSERT INTO small VALUES (i); EXCEPTION WHEN unique_violation THEN NULL; END",
    "FOR r IN SELECT * FROM small WHERE parent = i LOOP n := n + 1; END LOOP", "PERFORM is_set(i)", "a := a || i; PERFORM is_set(a)",
    "PERFORM set_config('app.i', i::text, true)", "RAISE DEBUG '%', i",
]
LOOP = """DO $$ DECLARE n bigint := 0; t text := ''; a int[]; s text[]; d jsonb := '{{}}'; r small; c CURSOR FOR TABLE small FOR UPDATE;
    BEGIN OPEN c; FOR i IN 1..500 LOOP {}; END LOOP; END $$"""
NUMERIC_OPERATIONS = ["sum({0})", "avg({0})", "stddev({0})", "max({0} + {0})", "max({0} * {0})", "max({0} / 7.3)", "max({0} % 97)", "max(round({0}, 1))",
                      "max(sqrt({0}))", "max(ln({0} + 1))", "max({0} ^ 2)", "max({0}::text)", "max({0}::float8)", "count(DISTINCT {0})"]
SEARCHES = ["period && int8range({n}, {n} + 50)", "period @> {n}::bigint", "period <@ int8range({n}, {n} + 500)", "period -|- int8range({n}0, {n}5)",
            "period << int8range({n}, NULL)", "room = 7 AND period && int8range({n}, {n} + 5000)", "at <@ box(point({n}, 5), point({n} + 9, 90))",
            "at <@ circle(point({n}, 500), 9)", "area && box(point({n}, 5), point({n} + 9, 90))", "area @> box(point({n}, 500))",
            "network >>= '10.0.0.1'::inet + {n} * 256", "network <<= '10.1.0.0/18'", "true ORDER BY at <-> point({n}, 7) LIMIT 10"]
TEMPORARY_STEPS = ["", "INSERT INTO t TABLE small", "INSERT INTO t TABLE small; ANALYZE t", "INSERT INTO t TABLE small; CREATE INDEX ON t (parent)",
                   "INSERT INTO t TABLE small; TRUNCATE t; " * 10, "INSERT INTO t TABLE small; UPDATE t SET note = 'x'; DELETE FROM t",
                   "INSERT INTO t TABLE small; SELECT count(*) FROM t JOIN entry USING (id)"]
DDL = ["ALTER TABLE small DISABLE TRIGGER ALL; ALTER TABLE small ENABLE TRIGGER ALL", "ALTER TABLE entry ADD c{k} int DEFAULT 1",
       "CREATE TABLE t{k} (id serial PRIMARY KEY, parent int REFERENCES small)", "CREATE VIEW v{k} AS TABLE entry", "CREATE INDEX ON small (note)",
       "COMMENT ON COLUMN entry.code IS '{k}'", "GRANT SELECT ON entry TO PUBLIC; REVOKE SELECT ON entry FROM PUBLIC", "CREATE TYPE e{k} AS ENUM ('a')",
       "CREATE FUNCTION f{k}() RETURNS int RETURN 1", "CREATE SEQUENCE s{k}", "CREATE SCHEMA s{k}; DROP SCHEMA s{k}", "TRUNCATE small",
       "ALTER TABLE small ADD CHECK (id > -{k})", "ALTER TABLE entry RENAME TO other; ALTER TABLE other RENAME TO entry"]


def large_values():
    for column, parts in PARTS.items():
        for part in parts:
            for sql, value, position in PART_CONTEXTS:
                yield sql.format(c=column, e=part.format(v=value.format(c=column), i=position))


def lists():
    for column, literal in (("id", "{}"), ("account", "{}"), ("code", "'c{}'"), ("plain", "{}")):
        for length in (20, 1000):
            items = [literal.format(k * 7 + 1) for k in range(length)]
            listed = ", ".join(items)
            for condition in (f"{column} IN ({listed})", f"{column} NOT IN ({listed}) AND id < 5000", f"{column} = ANY (ARRAY[{listed}])",
                              " OR ".join(f"{column} = {item}" for item in items), f"{column} IN (VALUES ({'), ('.join(items)}))",
                              f"({column}, price) IN (({', 1), ('.join(items)}, 1))"):
                yield f"SELECT sum(price) FROM entry WHERE {condition}"
            yield f"DELETE FROM entry WHERE {column} IN ({listed})"


KINDS = {
    "large_values": large_values,
    "plpgsql": lambda: map(LOOP.format, LOOP_BODIES),
    "lists": lists,
    "numerics": lambda: (f"SELECT {each.format(column)} FROM entry WHERE id <= 2000" for column in ("price", "wide", "long") for each in NUMERIC_OPERATIONS),
    "gist": lambda: [*(f"SELECT id FROM place WHERE {each}" for each in SEARCHES),
                     "INSERT INTO place SELECT -id, room + 100, period, at, area, network FROM place WHERE id <= 100"],
    "temporary_tables": lambda: (f"CREATE TEMP TABLE t (LIKE small {key}); {steps}" for key in ("", "INCLUDING INDEXES") for steps in TEMPORARY_STEPS),
    "ddl": lambda: ("; ".join(each.format(k=k) for k in range(count)) for each in DDL for count in (1, 60)),
}


def main(pattern, our_pid, our_conninfo, their_conninfo):
    servers = Server(our_conninfo, our_pid), Server(their_conninfo)
    ratios = collections.defaultdict(list)
    for kind, statements in KINDS.items():
        for sql in statements():
            if not re.search(pattern, f"cliffs_{kind} {sql}"):
                continue
            ours, theirs = (measure(server, f"BEGIN; {sql}; ROLLBACK", seconds=0.02)[1] for server in servers)
            ratios[kind].append(ours / theirs)
            if ours > CLIFF_RATIO * theirs:
                shortened = re.sub(r"(?s)DO .*OPEN c; |(?<=.{110}).*(?=.{50})", " ... ", sql, count=1)
                print(f"{ours:10.0f}{theirs:10.0f}{ours / theirs:8.1f}  {shortened}", flush=True)
    for kind, each in ratios.items():
        print(f"{kind}: {len(each)} statements, {statistics.geometric_mean(each):.2f} times PostgreSQL's CPU time in the geometric mean; "
              f"{sum(ratio > CLIFF_RATIO for ratio in each)} above 3 times, {sum(ratio > 10 for ratio in each)} above 10 times")


main(*sys.argv[1:])

#!/usr/bin/python3
"""calls.py COUNT [PATTERN]: calls the functions that match the pattern with generated arguments on both servers."""
import collections
import math
import os
import random
import re
import sys

import psycopg2

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
NUMBER = re.compile(r"-?\d+\.?\d*(?:e[-+]?\d+)?")
# docs/guides/spatial.md explains why these differ. PostGIS 3.3 has also crashed in one of them.
SKIPPED = "st_(memsize|generatepoints|quantizecoordinates|transform|as(mvtgeom|x3d|marc21))|_(lt|le|gt|ge|cmp|centroid_nd)$"
FUNCTIONS = """SELECT proname, proargtypes::regtype[]::text, prorettype::regtype::text FROM pg_proc
    WHERE proname ~ '^(st_|geometry_|geography_)' AND proname !~ %s AND prokind = 'f' AND NOT proretset"""
choices = random.Random(SEED)


def ring(x, y, radius, position):
    """Returns a simple ring around a point."""
    count = choices.randint(4, 7)
    angles = [2 * math.pi * (i + choices.random() / 2) / count for i in range(count)]
    corners = [position(x + radius * choices.uniform(0.8, 1) * math.cos(a), y + radius * choices.uniform(0.8, 1) * math.sin(a))
               for a in angles]
    return f"({','.join((corners + corners[:1])[::choices.choice([1, -1])])})"


def shape(dimensions):
    """Returns a valid geometry as WKT."""
    def position(x, y):
        return " ".join(str(round(number, 2)) for number in [x, y] + [choices.uniform(0, 9) for _ in dimensions])

    def body(kind, x):
        y = choices.uniform(-9, 9)
        if kind == "POLYGON":
            return f"({','.join(ring(x, y, radius, position) for radius in [5, 1][:choices.randint(1, 2)])})"
        count = 1 if kind == "POINT" else choices.randint(2, 5)
        return f"({','.join(position(x + choices.uniform(-5, 5), y + choices.uniform(-5, 5)) for _ in range(count))})"

    kind, x, form = choices.choice(["POINT", "LINESTRING", "POLYGON"]), choices.uniform(-9, 9), choices.random()
    if form < 0.04:
        return f"{kind} {dimensions} EMPTY"
    if form < 0.25:
        return f"MULTI{kind} {dimensions}({body(kind, x)},{body(kind, x + 11)})"
    return f"{kind} {dimensions}{body(kind, x)}"


def argument(type_name, dimensions):
    if type_name in ("geometry", "geography", "box2d", "box3d"):
        return f"'SRID=4326;{shape(dimensions)}'::geometry::{type_name}"
    return {"double precision": f"{choices.choice([round(choices.uniform(0.05, 1), 2), round(choices.uniform(0.5, 9), 1)])}::float8",
            "integer": str(choices.randint(1, 4)), "boolean": choices.choice(["true", "false"])}.get(type_name)


def outcome(cursor, query):
    try:
        cursor.execute(query)
        return str(cursor.fetchone()[0])
    except psycopg2.DatabaseError as error:
        if cursor.connection.closed:
            sys.exit(f"a server has ended with seed {SEED}: {query}")
        return f"error {error.pgcode}"


def agree(expected, actual):
    """Compares two texts, allowing their numbers to differ by rounding."""
    return NUMBER.sub("#", expected) == NUMBER.sub("#", actual) and all(
        math.isclose(float(a), float(b), rel_tol=1e-9, abs_tol=1e-9) for a, b in zip(NUMBER.findall(expected), NUMBER.findall(actual)))


def main():
    print(f"seed {SEED}")
    cursors, signatures = [], []
    for server in (os.environ["ORACLE"], ""):
        connection = psycopg2.connect(server)
        connection.autocommit = True
        cursors.append(connection.cursor())
        cursors[-1].execute("CREATE EXTENSION IF NOT EXISTS postgis; SET client_min_messages = error; SET statement_timeout = '20s'")
        cursors[-1].execute(FUNCTIONS, [SKIPPED])
        signatures.append({(name, tuple(re.findall(r'[a-z][\w \[\]]*', types.split("{")[-1])), result)
                           for name, types, result in cursors[-1].fetchall()})
    functions = sorted(each for each in signatures[0] & signatures[1]
                       if each[1] and all(argument(name, "") for name in each[1]) and re.search("".join(sys.argv[2:]), each[0]))
    differences = collections.defaultdict(list)
    for _ in range(int(sys.argv[1])):
        name, types, result = choices.choice(functions)
        dimensions = choices.choice(["", "", "", "Z", "M", "ZM"])
        # A length in metres would divide an edge into millions of segments.
        scale = " * 1e5 + 1e4" if (name, types[0]) == ("st_segmentize", "geography") else ""
        call = f"{name}({', '.join(argument(each, dimensions) for each in types)}{scale})"
        if result == "record":
            call = f"({call}).radius"
        query = f"SELECT st_asewkt({call})" if result in ("geometry", "geography") else f"SELECT {call}::text"
        expected, actual = (outcome(cursor, query) for cursor in cursors)
        if not agree(expected, actual):
            differences[f"{name}({', '.join(types)})"].append((query, expected, actual))
    for signature, cases in sorted(differences.items(), key=lambda each: -len(each[1])):
        query, expected, actual = min(cases, key=lambda case: len(case[0]))
        print(f"=== {len(cases)} {signature}\n{query}\n-{expected[:300]}\n+{actual[:300]}")
    print(f"{sum(map(len, differences.values()))} of {sys.argv[1]} calls of {len(functions)} functions differ")


main()

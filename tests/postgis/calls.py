#!/usr/bin/python3
"""calls.py COUNT [PATTERN]: calls the functions that match the pattern with generated arguments on both servers."""
import collections
import math
import re
import sys

import psycopg2

sys.dont_write_bytecode = True
import generated
import known_differences
from generated import SEED, choices, shape

NUMBER = re.compile(r"-?\d+\.?\d*(?:e[-+]?\d+)?")
# docs/guides/spatial.md explains why these differ. PostGIS 3.3 has also crashed in one of them.
SKIPPED = "st_(memsize|generatepoints|quantizecoordinates|transform|as(mvtgeom|x3d|marc21))|_(lt|le|gt|ge|cmp|centroid_nd)$"
FUNCTIONS = """SELECT proname, proargtypes::regtype[]::text, prorettype::regtype::text FROM pg_proc
    WHERE proname ~ '^(st_|geometry_|geography_)' AND proname !~ %s AND prokind = 'f' AND NOT proretset"""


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
    cursors, signatures = generated.cursors(), []
    for cursor in cursors:
        cursor.execute(FUNCTIONS, [SKIPPED])
        signatures.append({(name, tuple(re.findall(r'[a-z][\w \[\]]*', types.split("{")[-1])), result)
                           for name, types, result in cursor.fetchall()})
    functions = sorted(each for each in signatures[0] & signatures[1]
                       if each[1] and all(argument(name, "") for name in each[1]) and re.search("".join(sys.argv[2:]), each[0]))
    known_differences.prepare(cursors[0])
    differences, listed = collections.defaultdict(list), collections.Counter()
    for _ in range(int(sys.argv[1])):
        name, types, result = choices.choice(functions)
        dimensions = choices.choice(["", "", "", "Z", "M", "ZM"])
        # A length in metres would divide an edge into millions of segments.
        scale = " * 1e5 + 1e4" if (name, types[0]) == ("st_segmentize", "geography") else ""
        arguments = [argument(each, dimensions) for each in types]
        if (name, types[0]) == ("st_setsrid", "geography"):
            arguments[1] = choices.choice(["4269", "4326"])
        call = f"{name}({', '.join(arguments)}{scale})"
        if result == "record":
            call = f"({call}).radius"
        query = f"SELECT st_asewkt({call})" if result in ("geometry", "geography") else f"SELECT {call}::text"
        expected, actual = (outcome(cursor, query) for cursor in cursors)
        if agree(expected, actual):
            continue
        if reason := known_differences.explain(cursors[0], name, arguments, expected, actual):
            listed[reason] += 1
        else:
            differences[f"{name}({', '.join(types)})"].append((query, expected, actual))
    for signature, cases in sorted(differences.items(), key=lambda each: -len(each[1])):
        query, expected, actual = min(cases, key=lambda case: len(case[0]))
        print(f"=== {len(cases)} {signature}\n{query}\n-{expected[:300]}\n+{actual[:300]}")
    for reason, count in listed.most_common():
        print(f"{count:6} listed: {reason}")
    print(f"{sum(map(len, differences.values()))} of {sys.argv[1]} calls of {len(functions)} functions differ in other ways")
    return bool(differences)


sys.exit(main())

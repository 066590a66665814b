"""The random shapes and the connections of calls.py and searches.py."""
import math
import os
import random

import psycopg2

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
choices = random.Random(SEED)


def cursors():
    """Returns cursors for the oracle and for the server of the PG variables."""
    print(f"seed {SEED}", flush=True)
    result = []
    for server in (os.environ["ORACLE"], ""):
        connection = psycopg2.connect(server)
        connection.autocommit = True
        result.append(connection.cursor())
        result[-1].execute("CREATE EXTENSION IF NOT EXISTS postgis; SET client_min_messages = error; SET jit = off; SET statement_timeout = '20s'")
    return result


def ring(x, y, radius, position):
    """Returns a simple ring around a point."""
    count = choices.randint(4, 7)
    angles = [2 * math.pi * (i + choices.random() / 2) / count for i in range(count)]
    corners = [position(x + radius * choices.uniform(0.8, 1) * math.cos(a), y + radius * choices.uniform(0.8, 1) * math.sin(a))
               for a in angles]
    return f"({','.join((corners + corners[:1])[::choices.choice([1, -1])])})"


def shape(dimensions):
    """Returns a valid geometry as WKT. The heights of a polygon are in one plane."""
    def position(x, y):
        x, y = round(x, 2), round(y, 2)
        others = [4 + slope * x + y / 4 if kind == "POLYGON" and name == "Z" else round(choices.uniform(0, 9), 2) for name in dimensions]
        return " ".join(str(round(number, 4)) for number in [x, y, *others])

    def body(kind, x):
        y = choices.uniform(-9, 9)
        if kind == "POLYGON":
            return f"({','.join(ring(x, y, radius, position) for radius in [5, 1][:choices.randint(1, 2)])})"
        count = 1 if kind == "POINT" else choices.randint(2, 5)
        return f"({','.join(position(x + choices.uniform(-5, 5), y + choices.uniform(-5, 5)) for _ in range(count))})"

    kind, x, form = choices.choice(["POINT", "LINESTRING", "POLYGON"]), choices.uniform(-9, 9), choices.random()
    slope = choices.choice([-0.5, 0, 0.25])
    if form < 0.04:
        return f"{kind} {dimensions} EMPTY"
    if form < 0.25:
        return f"MULTI{kind} {dimensions}({body(kind, x)},{body(kind, x + 11)})"
    return f"{kind} {dimensions}{body(kind, x)}"

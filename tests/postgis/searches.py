#!/usr/bin/python3
"""searches.py COUNT: compares generated searches and joins, with and without indexes, with those of PostGIS without."""
import sys

sys.dont_write_bytecode = True
import generated
from generated import choices, shape

ROWS = 300
PLANE = ["{} && {}", "{} @ {}", "{} ~ {}", "{} ~= {}", "{} << {}", "{} &< {}", "{} |>> {}", "{} &<| {}", "st_dwithin({}, {}, {r})",
         "fully_within({}, {}, 4 * {r})", *(f"st_{name}({{}}, {{}})" for name in (
             "intersects", "contains", "containsproperly", "within", "covers", "coveredby", "touches", "crosses", "overlaps", "equals"))]
EARTH = ["st_intersects({}, {})", "st_dwithin({}, {}, 1e5 * {r})", "st_dwithin({}, {}, 1e5 * {r}, false)"]


def placed():
    """Returns a geometry near the origin, the antimeridian or a pole. No two of them have antipodal points, because of
    findings/postgis-antipodal-lines-touch.sh."""
    x, y = choices.choice([(0, 0), (20, 10), (175, 45), (choices.randint(-170, 170), 74)])
    return f"st_translate('{shape('')}'::geometry, {x}, {y})"


def search(stored):
    column = choices.choice(["g", "g", "earth"])
    operand = choices.choice(stored) if choices.random() < 0.2 else placed()
    if column == "earth":
        operand = f"st_setsrid({operand}, 4326)::geography"
    form = choices.random()
    if form < 0.2:
        # PostGIS gives empty geographies a distance.
        return (f"SELECT round(({column} <-> {operand})::numeric, 1) FROM {{table}} WHERE id % {choices.choice([1, 1, 7])} = 0 "
                f"AND NOT st_isempty(g) AND NOT st_isempty({operand}::geometry) "
                f"ORDER BY {column} <-> {operand} LIMIT {choices.choice([1, 3, 10, 70])}")
    sides = [f"a.{column}", operand if form < 0.97 else f"b.{column}"]
    choices.shuffle(sides)
    condition = choices.choice(PLANE if column == "g" else EARTH).format(*sides, r=round(choices.uniform(0, 5), 2))
    if form < 0.97:
        return f"SELECT id FROM {{table}} a WHERE {condition} ORDER BY 1"
    return (f"SELECT a.id, b.id FROM {{table}} a {choices.choice(['', 'LEFT'])} JOIN {{table}} b ON {condition} "
            f"WHERE a.id % 40 = {choices.randrange(40)} ORDER BY 1, 2")


def main():
    oracle, ours = generated.cursors()
    stored = [placed() for _ in range(ROWS)]
    # PostGIS misses the farthest vertices of a polygon; see findings/postgis-max-distance.sh.
    by_vertices = "(SELECT coalesce(max(st_distance(p.geom, q.geom)) <= r, false) FROM st_dumppoints(a) p, st_dumppoints(b) q)"
    for cursor, body in ((oracle, by_vertices), (ours, "st_dfullywithin(a, b, r)")):
        cursor.execute(f"CREATE OR REPLACE FUNCTION fully_within(a geometry, b geometry, r float8) RETURNS bool RETURN {body}")
    for cursor in (oracle, ours):
        cursor.execute("DROP TABLE IF EXISTS scanned, indexed; CREATE TABLE scanned (id int PRIMARY KEY, g geometry, earth geography)")
        cursor.execute("INSERT INTO scanned SELECT id, g, st_setsrid(g, 4326) FROM (VALUES "
                       + ", ".join(f"({number}, {each})" for number, each in enumerate(stored)) + ") t(id, g)")
    ours.execute("""CREATE TABLE indexed (LIKE scanned INCLUDING ALL); CREATE INDEX ON indexed USING gist (g);
        CREATE INDEX ON indexed USING gist (earth); INSERT INTO indexed TABLE scanned; ANALYZE indexed; SET enable_seqscan = off""")
    different = 0
    for _ in range(int(sys.argv[1])):
        query, results = search(stored), []
        for cursor, table in ((oracle, "scanned"), (ours, "scanned"), (ours, "indexed")):
            cursor.execute(query.format(table=table))
            results.append(set(enumerate(cursor.fetchall())))
        if not results[0] == results[1] == results[2]:
            different += 1
            rows = [{row for _, row in each} for each in results]
            print(f"=== {query}\nPostGIS and no index differ in {rows[0] ^ rows[1]}, no index and index in {rows[1] ^ rows[2]}"[:1500])
    print(f"{different} of {sys.argv[1]} searches differ")
    return different > 0


sys.exit(main())

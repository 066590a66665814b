#!/usr/bin/python3
"""vectors.py [SECONDS [SEED [NODES]]]: compares searches of ivfflat indexes with NumPy, while writers race with VACUUM, the
maintenance job and concurrent builds.

Connects as a superuser through libpq's environment, to NODES consecutive ports from PGPORT on. It creates the database
vectors, and sets autovacuum_naptime while it runs.
"""
import os
import random
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import numpy
import psycopg2.errors

arguments = [int(each) for each in sys.argv[1:]]
SECONDS, SEED, NODES = arguments + [20, random.randrange(10 ** 8), 1][len(arguments):]
DIMENSIONS, LISTS, KEYS = random.Random(SEED).choice([3, 20, 70]), 40, 6000
CENTERS = numpy.random.default_rng(SEED).normal(size=(30, DIMENSIONS))
CLASSES = {
    "l2": ("<->", lambda rows, origin: numpy.linalg.norm(rows - origin, axis=1)),
    "ip": ("<#>", lambda rows, origin: -rows @ origin),
    "cosine": ("<=>", lambda rows, origin: 1 - rows @ origin / numpy.linalg.norm(rows, axis=1) / numpy.linalg.norm(origin)),
}


def connect(node, database="vectors"):
    port = int(os.environ.get("PGPORT", 5432)) + node % NODES
    connection = psycopg2.connect(dbname=database, port=port, options="-c enable_seqscan=off")
    connection.autocommit = True
    return connection.cursor()


def point(choices):
    return [round(x + choices.gauss(0, 0.4), 3) for x in choices.choice(CENTERS).tolist()]


def write(cursor, choices):
    first = choices.randrange(KEYS)
    keys = range(first, first + choices.choice([1, 5, 60]))
    rows = ", ".join(f"({key}, {key % 50}, {repr(str(point(choices))) if choices.random() < 0.97 else 'NULL'})" for key in keys)
    upsert = f"INSERT INTO items VALUES {rows} ON CONFLICT (id) DO UPDATE SET v = excluded.v"
    near = f"WHERE id BETWEEN {first} AND {first + 10}"
    cursor.execute(f"BEGIN ISOLATION LEVEL {choices.choice(['READ COMMITTED', 'REPEATABLE READ'])}")
    for _ in range(choices.randint(1, 3)):
        cursor.execute(choices.choice([upsert, upsert, upsert, f"DELETE FROM items {near}", f"UPDATE items SET v = v {near}",
                                       f"UPDATE items SET id = id + {KEYS} {near}"]))
    cursor.execute("COMMIT" if choices.random() < 0.9 else "ROLLBACK")


def search(cursor, choices):
    cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT id, kind, v::text FROM items")
    stored = cursor.fetchall()
    if choices.random() < 0.3:
        stored.append((-choices.randrange(1, 10 ** 9), 0, str(point(choices))))
        cursor.execute("INSERT INTO items VALUES (%s, %s, %s)", stored[-1])
    kinds = numpy.array([kind for _, kind, text in stored if text])
    vectors = numpy.array([numpy.fromstring(text[1:-1], sep=",") for _, _, text in stored if text]).reshape(-1, DIMENSIONS)
    for _ in range(20):
        operator, distances = CLASSES[choices.choice(list(CLASSES))]
        origin = vectors[-1].tolist() if len(vectors) and choices.random() < 0.2 else point(choices)
        below, limit, probes = choices.choice([50, 50, 10, 1]), choices.choice([1, 10, 200, 9000]), choices.choice([1, LISTS])
        query = f"SELECT id, v {operator} '{origin}' AS d FROM items WHERE kind < {below} ORDER BY d LIMIT {limit}"
        cursor.execute(f"SET LOCAL ivfflat.probes = {probes}; {query}")
        found = cursor.fetchall()
        assert len(dict(found)) == len(found) == min(limit, sum(kind < below for _, kind, _ in stored)), query
        exact = numpy.sort(distances(vectors[kinds < below], numpy.array(origin)))[:limit]
        assert probes < LISTS or numpy.allclose([d for _, d in found if d is not None], exact, rtol=1e-4, atol=1e-4), query
    cursor.execute("ROLLBACK")


def maintain(cursor, choices):
    cursor.execute("VACUUM items" if choices.random() < 0.9 else f"REINDEX INDEX CONCURRENTLY by_{choices.choice(list(CLASSES))}")
    cursor.execute("SELECT pg_sleep(0.2)")


def repeat(number, action):
    cursor, choices, count = connect(number), random.Random(SEED + number), 0
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        try:
            action(cursor, choices)
            count += 1
        except (psycopg2.extensions.TransactionRollbackError, psycopg2.errors.UniqueViolation):
            cursor.execute("ROLLBACK")
    return f"{action.__name__} {count}"


def await_automatic_split(cursor):
    cursor.execute("""CREATE TABLE grown (v vector(2)); CREATE INDEX ON grown USING ivfflat (v);
                      INSERT INTO grown SELECT ARRAY[n % 50, n / 50] FROM generate_series(1, 3000) n""")
    for _ in range(600):
        cursor.execute("SELECT pg_sleep(0.1); EXPLAIN ANALYZE SELECT FROM grown ORDER BY v <-> '[1,1]' LIMIT 1")
        if int(re.search(r"total=(\d+)", str(cursor.fetchall()))[1]) > 1:
            return
    sys.exit("no job has split the first list")


def main():
    print(f"seed {SEED}, {DIMENSIONS} dimensions", flush=True)
    admin = connect(0, "postgres")
    for statement in ("DROP DATABASE IF EXISTS vectors", "CREATE DATABASE vectors", "ALTER SYSTEM SET autovacuum_naptime = 1",
                      "SELECT pg_reload_conf()"):
        admin.execute(statement)
    try:
        cursor = connect(0)
        cursor.execute(f"CREATE EXTENSION vector; CREATE TABLE items (id int PRIMARY KEY, kind int, v vector({DIMENSIONS}))")
        for name in CLASSES:
            cursor.execute(f"CREATE INDEX by_{name} ON items USING ivfflat (v vector_{name}_ops) WITH (lists = {LISTS})")
        actions = [write, write, search, search, maintain]
        with ThreadPoolExecutor(len(actions)) as threads:
            print(", ".join(threads.map(repeat, range(len(actions)), actions)))
        cursor.execute("SELECT aerolith.scrub()")
        await_automatic_split(cursor)
    finally:
        admin.execute("ALTER SYSTEM RESET autovacuum_naptime")
        admin.execute("SELECT pg_reload_conf()")


main()

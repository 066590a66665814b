"""The client of ivfflat.sh: ivfflat.py VECTORS DIMENSIONS DATA OUR_SERVER POSTGRESQL"""
import io
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import numpy
import psycopg2

VECTORS, DIMENSIONS, DATA = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
LISTS, SEARCHES, BATCH, ROUNDS = max(1, VECTORS // 1000), 100, 10000, 5
generator = numpy.random.default_rng(1)


def normal(*shape):
    return generator.standard_normal(shape, dtype=numpy.float32)


# The separate clusters are those of vectors.sh. The overlapping ones vary mostly in 32 directions, as embeddings do.
FREE = {"separate": DIMENSIONS, "overlapping": 32}[DATA]
CENTERS, DIRECTIONS = normal(LISTS, FREE), normal(FREE, DIMENSIONS) / FREE ** 0.5
# Drawing each element would take longer than loading it, so the noise of a vector is a random slice of one long sequence.
NOISE = numpy.lib.stride_tricks.sliding_window_view(normal(1 << 24) * (0.5 if DATA == "separate" else 0.1), DIMENSIONS)


def points(count):
    vectors = CENTERS[generator.integers(LISTS, size=count)]
    if DATA == "overlapping":
        # einsum() is several times as fast as the reference BLAS that Debian's NumPy may use.
        vectors = numpy.einsum("ik,kj->ij", vectors + 1.2 * normal(count, FREE), DIRECTIONS)
    vectors += NOISE[generator.integers(len(NOISE), size=count)]
    return vectors


def copy_data(first, vectors):
    rows = numpy.zeros(len(vectors), [("fields", ">i2"), ("id_size", ">i4"), ("id", ">i4"), ("size", ">i4"),
                                      ("dimensions", ">i2"), ("unused", ">i2"), ("elements", ">f4", (DIMENSIONS,))])
    rows["fields"], rows["id_size"], rows["size"], rows["dimensions"] = 2, 4, 4 + 4 * DIMENSIONS, DIMENSIONS
    rows["id"], rows["elements"] = numpy.arange(first, first + len(vectors)), vectors
    return b"PGCOPY\n\xff\r\n\0" + bytes(8) + rows.tobytes() + b"\xff\xff"


def load(cursors, origins, threads):
    """Returns the IDs of the ten nearest rows for each origin."""
    distances, copies = [], []
    for first in range(0, VECTORS, BATCH):
        vectors = points(min(BATCH, VECTORS - first))
        distances.append(numpy.einsum("ij,ij->i", vectors, vectors) - 2 * numpy.einsum("ik,jk->ij", vectors, origins).T)
        data = copy_data(first, vectors)
        list(copies)
        copies = threads.map(lambda cursor, data=data: cursor.copy_expert("COPY items FROM STDIN (FORMAT binary)",
                                                                          io.BytesIO(data), size=1 << 18), cursors)
    list(copies)
    return [set(row.argpartition(10)[:10].tolist()) for row in numpy.hstack(distances)]


def timed(cursor, statements):
    start = time.monotonic()
    for statement in statements:
        cursor.execute(statement)
    return time.monotonic() - start


def tune(cursor, searches, nearest):
    """Sets and returns the lowest ivfflat.probes with a recall of 0.95, and returns that recall."""
    for probes in sorted({min(LISTS, round(1.15 ** step)) for step in range(76)}):
        cursor.execute(f"SET ivfflat.probes = {probes}")
        misses = 0
        for search, expected in zip(searches, nearest):
            cursor.execute(search)
            misses += len(expected - {found for found, in cursor})
            if misses > 0.05 * 10 * SEARCHES:
                break
        else:
            return probes, 1 - misses / 10 / SEARCHES
    sys.exit("no value of ivfflat.probes reaches the recall")


def report(name, values, ratio=None):
    compared = f"   x {ratio(*values):.2f}" if ratio and len(values) == 2 else ""
    print(f"{name:44}" + "".join(f"{value:12.4g}" for value in values) + compared, flush=True)


def main():
    cursors = []
    for server in sys.argv[4:]:
        connection = psycopg2.connect(f"{server} user=postgres dbname=postgres")
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute("SELECT FROM pg_available_extensions WHERE name = 'vector'")
        if cursor.rowcount == 0:
            print("PostgreSQL has no pgvector: see PG_BIN")
            continue
        cursor.execute(f"""CREATE EXTENSION vector; SET enable_seqscan = off;
                           CREATE TABLE items (id int PRIMARY KEY, embedding vector({DIMENSIONS})) WITH (autovacuum_enabled = off)""")
        if cursors:  # PostgreSQL is faster without WAL and TOAST
            cursor.execute("ALTER TABLE items SET UNLOGGED, ALTER embedding SET STORAGE plain")
        cursors.append(cursor)
    origins = points(SEARCHES)
    searches = [f"SELECT id FROM items ORDER BY embedding <-> '[{','.join(map(str, origin))}]' LIMIT 10" for origin in origins]
    print(f"{f'{VECTORS} x {DIMENSIONS}, {DATA}':44}{'aerolith':>12}{'postgresql':>12}")
    build = f"CREATE INDEX ON items USING ivfflat (embedding vector_l2_ops) WITH (lists = {LISTS})"
    with ThreadPoolExecutor() as threads:
        start = time.monotonic()
        nearest = load(cursors, origins, threads)
        report("loading both, s", [time.monotonic() - start])
        report("CREATE INDEX, both at the same time, s", list(threads.map(lambda cursor: timed(cursor, [build]), cursors)))
        probes, recalls = zip(*threads.map(lambda cursor: tune(cursor, searches, nearest), cursors))
    report("ivfflat.probes", probes)
    report("recall", recalls)
    # The servers take turns, because the speed of a shared machine drifts.
    rounds = [[SEARCHES / ROUNDS / timed(cursor, searches[i::ROUNDS]) for cursor in cursors] for i in range(ROUNDS)]
    report("searches/s", [statistics.median(rates) for rates in zip(*rounds)], lambda ours, pg: ours / pg)
    cursors[0].execute(f"EXPLAIN ANALYZE {searches[0]}")
    print(*(line.strip() for line, in cursors[0] if len(line) < 200), sep="\n")


main()

#!/usr/bin/python3
"""compare.py DOCUMENTS [QUERIES, 30] [ROUNDS, 3]: compares the top 10 of a bm25 index with exhaustive scoring and with bm25() of
SQLite's FTS5, on the server of the PG variables. Between rounds, rows change while the index is rebuilt or vacuumed.

With idf = 'fts5' the scores must equal SQLite's. With the default, each word's score from SQLite is first multiplied by the
ratio of the two IDF formulas; see docs/guides/bm25.md. Exhaustive scoring must agree in every bit, but is slow, so it checks
fewer queries of a large table."""
import collections
import heapq
import io
import itertools
import math
import os
import random
import sqlite3
import sys
import threading

import psycopg2

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
choices = random.Random(SEED)
WORDS = [f"w{rank}" for rank in range(1, 50001)]
ZIPF = list(itertools.accumulate(1 / rank for rank in range(1, len(WORDS) + 1)))
TOP = 10


def document():
    words = choices.choices(WORDS, cum_weights=ZIPF, k=int(choices.lognormvariate(3.3, 0.7)))
    if words and choices.random() < 0.01:
        words += [words[0]] * choices.randrange(80)
    return " ".join(words)


def query():
    ranks = choices.choice([30, 30, 1000, len(WORDS)])
    return [WORDS[int(ranks ** choices.random()) - 1] for _ in range(choices.choice([1, 2, 3, 3, 8]))]


def connect():
    connection = psycopg2.connect("")
    connection.autocommit = True
    return connection.cursor()


def sqlite_top(lite, words, idf):
    if idf == "fts5":
        found = [score for score, in lite.execute("SELECT bm25(docs) FROM docs(?) ORDER BY 1 LIMIT ?", (" OR ".join(words), TOP))]
    else:
        documents, = lite.execute("SELECT count(*) FROM docs_docsize").fetchone()
        sums = collections.defaultdict(float)
        for word in words:
            rows = lite.execute("SELECT rowid, bm25(docs) FROM docs(?)", (word,)).fetchall()
            odds = (documents - len(rows) + 0.5) / (len(rows) + 0.5)
            ratio = math.log1p(odds) / (math.log(odds) if odds > 1 else 1e-6)
            for row, score in rows:
                sums[row] += score * ratio
        found = heapq.nsmallest(TOP, sums.values())
    return found + [0.0] * (TOP - len(found))


def compare(ours, lite, queries, exhaustive):
    different = 0
    for number in range(queries):
        words, idf = query(), ("lucene", "fts5")[number % 2]
        ours.execute(f"ALTER INDEX bm25_docs_body SET (idf = '{idf}')")

        def top(score):
            ours.execute(f"SELECT {score} FROM bm25_docs ORDER BY 1 LIMIT {TOP}", (" ".join(words),))
            return [value for value, in ours.fetchall()]
        found, expected = top("body <@> %s"), sqlite_top(lite, words, idf)
        scanned = top("(body <@> %s) + 0") if number < exhaustive else found
        if found != scanned or len(found) != TOP or not all(math.isclose(a, b, rel_tol=1e-9) for a, b in zip(found, expected)):
            different += 1
            print(f"{words} with {idf}:\n  index      {found}\n  exhaustive {scanned}\n  SQLite     {expected}", flush=True)
    return different


def change(ours, lite, documents, maintenance):
    """Changes rows, among them the best of some queries, while another session runs `maintenance`."""
    failures = []

    def maintain():
        try:
            connect().execute(maintenance)
        except psycopg2.Error as error:
            failures.append(error)
    other = threading.Thread(target=maintain)
    other.start()
    for _ in range(300):
        row = choices.randint(1, documents + 200)
        if choices.random() < 0.2:
            ours.execute("SELECT id FROM bm25_docs ORDER BY body <@> %s LIMIT 1", (" ".join(query()),))
            row, = ours.fetchone()
        lite.execute("DELETE FROM docs WHERE rowid = ?", (row,))
        if choices.random() < 0.3:
            ours.execute("DELETE FROM bm25_docs WHERE id = %s", (row,))
            continue
        body = document()
        lite.execute("INSERT INTO docs (rowid, body) VALUES (?, ?)", (row, body))
        ours.execute("INSERT INTO bm25_docs VALUES (%s, %s) ON CONFLICT (id) DO UPDATE SET body = excluded.body", (row, body))
    other.join()
    if failures:
        raise failures[0]


def main():
    arguments = [int(each) for each in sys.argv[1:]]
    documents, queries, rounds = arguments + [None, 30, 3][len(arguments):]
    print(f"seed {SEED}", flush=True)
    ours, lite = connect(), sqlite3.connect("")
    ours.execute("CREATE EXTENSION IF NOT EXISTS pg_textsearch; DROP TABLE IF EXISTS bm25_docs;"
                 "CREATE TABLE bm25_docs (id int PRIMARY KEY, body text)")
    lite.execute("CREATE VIRTUAL TABLE docs USING fts5 (body)")
    for first in range(1, documents + 1, 100000):
        rows = [(row, document()) for row in range(first, min(documents + 1, first + 100000))]
        ours.copy_from(io.StringIO("".join(f"{row}\t{body}\n" for row, body in rows)), "bm25_docs")
        lite.executemany("INSERT INTO docs (rowid, body) VALUES (?, ?)", rows)
    ours.execute("CREATE INDEX bm25_docs_body ON bm25_docs USING bm25 (body) WITH (text_config = 'simple')")
    ours.execute("ANALYZE bm25_docs")
    exhaustive = max(2, 1000000 // documents)
    maintenance = itertools.cycle(["SELECT 1", "REINDEX INDEX CONCURRENTLY bm25_docs_body", "VACUUM bm25_docs"])
    different = compare(ours, lite, queries, exhaustive)
    for _ in range(rounds):
        change(ours, lite, documents, next(maintenance))
        different += compare(ours, lite, queries, exhaustive)
    print(f"{different} of {queries * (rounds + 1)} searches differ")
    return different > 0


if __name__ == "__main__":
    sys.exit(main())

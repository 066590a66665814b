"""Exchanges Parquet files with pyarrow, DuckDB and Polars on six nodes, and loads mutations of their files.

Run by `./dev soak parquet`. PEER_PYTHON names an interpreter with those libraries.
"""

import decimal
import json
import os
import random
from pathlib import Path

from parquet_test import SEED, copy_in, write
from servers import WORK, TrustingCluster, TrustingNode, equal, run, run_tests

FOLDER = WORK / "peers"
ROUNDS = int(os.environ.get("AEROLITH_ROUNDS", 1000))


def parse(text):
    return json.loads(text, parse_float=decimal.Decimal, object_hook=lambda item: decimal.Decimal(item["decimal"]) if "decimal" in item else item)


def peers(*arguments):
    return parse(run(os.environ["PEER_PYTHON"], Path(__file__).with_name("parquet_peer_tool.py"), *arguments))


def same_rows(label, actual, expected):
    equal((label, len(actual)), (label, len(expected)))
    for ours, theirs in zip(actual, expected):
        equal((label, ours), (label, theirs))


def rows_of(node, query):
    return [parse(text) for text, in node.sql("SET TimeZone = UTC", f"SELECT to_jsonb(r)::text FROM ({query}) r ORDER BY id")]


def test_their_files(cluster, node):
    for name, rows in EXPECTED.items():
        same_rows(name, rows_of(node, f"TABLE {name}"), rows)
        first, last = cluster.nodes[0], cluster.nodes[-1]
        first.sql(f"CREATE TABLE loaded.{name} (LIKE {name}, PRIMARY KEY (id))")
        if name != "hive":
            equal(copy_in(first, f"loaded.{name}", "FORMAT parquet", (FOLDER / f"{name}.parquet").read_bytes()), len(rows))
            same_rows(name, rows_of(last, f"TABLE loaded.{name}"), rows)


def test_structs_as_composites(_, node):
    node.sql("CREATE TYPE place AS (x int, tags text[]); CREATE TYPE other AS (x int, y int)",
             "CREATE TABLE fitting (id int, point place, points place[]); CREATE TABLE unfitting (points other[])")
    data = (FOLDER / "arrow.parquet").read_bytes()
    equal([copy_in(node, table, "FORMAT parquet", data) for table in ["fitting", "unfitting"]], [3000, "42703"])
    same_rows("structs", rows_of(node, "TABLE fitting"), rows_of(node, "SELECT id, point, points FROM arrow"))


def test_our_files(cluster, _):
    scalars = "id, flag, tiny, unsigned, huge, wide, small, single, double, price, exact, name, raw, day, clock, local, instant, numbers"
    for table in ["arrow", "arrow_empty"]:
        query = f"SELECT {scalars} FROM loaded.{table} ORDER BY id"
        write(cluster.nodes[3], query, "ours.parquet")
        for reader, rows in peers("read", WORK / "ours.parquet").items():
            same_rows(reader, rows, rows_of(cluster, query))


def test_pruning_keeps_all_rows(cluster, node):
    rng = random.Random(SEED)
    columns = ["id", "tiny", "unsigned", "huge", "wide", "single", "double", "price", "exact", "name", "raw", "day", "clock", "nanos", "flag"]
    for _ in range(ROUNDS // 5):
        table, column = rng.choice(["arrow_small", "polars", "duckdb"]), rng.choice(columns)
        value = node.value(f"SELECT quote_nullable({column}) FROM {table} WHERE id = {rng.choice([0, 699, 700, 999, 2999, rng.randrange(3000)])}")
        query = f"SELECT count(*) FROM {{}} WHERE {column} {rng.choice(['=', '<', '<=', '>', '>='])} {value}".format
        equal((query(table), node.value(query(table))), (query(table), cluster.value(query("loaded." + table))))


def test_mutations(_, node):
    rng = random.Random(SEED)
    for _ in range(ROUNDS):
        name = rng.choice(["arrow_plain", "arrow_v2", "duckdb_v2", "arrow_small", "special"])
        path = FOLDER / f"{name}.parquet"
        original = path.read_bytes()
        data = bytearray(original)
        footer = len(data) - 8 - int.from_bytes(data[-8:-4], "little")
        for _ in range(rng.choice([1, 2, 8, 64])):
            data[rng.randrange(rng.choice([0, 0, footer]), len(data) - 4)] = rng.choice([0, 1, 0x7F, 0xFF, rng.randrange(256)])
        path.write_bytes(data)
        node.sql(f"""DO $$BEGIN PERFORM count(r::text) FROM (SELECT * FROM {name} WHERE id >= 0 LIMIT 5000) r;
            EXCEPTION WHEN data_exception OR feature_not_supported OR undefined_column OR program_limit_exceeded THEN END$$""")
        path.write_bytes(original)


print("seed", SEED)
FOLDER.mkdir()
EXPECTED = peers("write", FOLDER)
six, one = TrustingCluster(6), TrustingNode()
for database in (six, one):
    database.sql("CREATE EXTENSION file_fdw; CREATE SERVER files FOREIGN DATA WRAPPER file_fdw; CREATE SCHEMA loaded",
                 f"IMPORT FOREIGN SCHEMA peers FROM SERVER files INTO public OPTIONS (directory '{FOLDER}')")
run_tests(six, one)

"""Runs pyarrow, DuckDB and Polars for parquet_peers.py, in an interpreter that has them.

`write FOLDER` makes a file for each writer and set of options, and prints the rows that they hold as JSON.
`read FILE` prints the rows as each library reads them.
"""

import datetime
import decimal
import json
import math
import sys
import uuid

import duckdb
import polars
import pyarrow as pa
import pyarrow.parquet as pq

UTC = datetime.timezone.utc


def plain(value):
    """Returns a value in the form that to_jsonb() gives it in the time zone UTC."""
    if isinstance(value, dict):
        return {key: plain(item) for key, item in value.items()}
    if isinstance(value, list):
        return [plain(item) for item in value]
    if isinstance(value, float) and not math.isfinite(value):
        return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity"
    if isinstance(value, bytes):
        return "\\x" + value.hex()
    if isinstance(value, decimal.Decimal):
        return {"decimal": str(value)}
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    return str(value) if isinstance(value, uuid.UUID) else value


def sample(rows):
    def column(kind, make):
        return pa.array([None if n % 7 == 3 else make(n) for n in range(rows)], kind)

    def moment(n):
        return datetime.datetime(1960, 1, 1) + datetime.timedelta(seconds=n * 1_000_003, microseconds=123_457)

    point = pa.struct([("x", pa.int32()), ("tags", pa.list_(pa.string()))])
    return pa.table({
        "id": pa.array(range(rows), pa.int64()),
        "flag": column(pa.bool_(), lambda n: n % 3 == 0),
        "tiny": column(pa.int8(), lambda n: n % 256 - 128),
        "unsigned": column(pa.uint32(), lambda n: 2**32 - 1 - n),
        "huge": column(pa.uint64(), lambda n: 2**64 - 1 - n),
        "wide": column(pa.int64(), lambda n: (-1)**n * (2**63 - 1 - n)),
        "small": column(pa.int32(), lambda n: (-1)**n * (2**31 - 1 - n)),
        "single": column(pa.float32(), lambda n: n / 4),
        "double": column(pa.float64(), lambda n: [math.nan, math.inf, n / 3][n % 3]),
        "price": column(pa.decimal128(9, 2), lambda n: decimal.Decimal(50 - n) / 100),
        "exact": column(pa.decimal128(38, 5), lambda n: decimal.Decimal(f"-{n + 1}12345678901234567890.12345")),
        "name": column(pa.string(), lambda n: "é" * (n % 40) + str(n % 100)),
        "raw": column(pa.binary(), lambda n: bytes(range(n % 5))),
        "day": column(pa.date32(), lambda n: moment(n).date()),
        "clock": column(pa.time64("us"), lambda n: moment(n).time()),
        "local": column(pa.timestamp("us"), moment),
        "nanos": column(pa.timestamp("ns"), moment),
        "instant": column(pa.timestamp("us", "UTC"), lambda n: moment(n).replace(tzinfo=UTC)),
        "numbers": column(pa.list_(pa.float64()), lambda n: [None, math.nan, 0.5][:n % 4]),
        "matrix": column(pa.list_(pa.list_(pa.int32())), lambda n: [[n], [], None, [None, 1]][:n % 5]),
        "points": column(pa.list_(point), lambda n: [{"x": n, "tags": ["a", None]}, None, {"x": None, "tags": None}][:n % 4]),
        "point": column(point, lambda n: {"x": n, "tags": []}),
    })


def write(folder):
    expected = {}

    def add(name, table, writer):
        writer(table, f"{folder}/{name}.parquet")
        expected[name] = plain(table.to_pylist())

    def arrow(**options):
        return lambda table, path: pq.write_table(table, path, **options)

    def duck(options):
        return lambda table, path: duckdb.from_arrow(table).query("t", f"COPY t TO '{path}' ({options})")

    full = sample(3000)
    deltas = {"id": "DELTA_BINARY_PACKED", "wide": "DELTA_BINARY_PACKED", "small": "DELTA_BINARY_PACKED", "name": "DELTA_BYTE_ARRAY",
              "raw": "DELTA_LENGTH_BYTE_ARRAY", "double": "BYTE_STREAM_SPLIT", "price": "BYTE_STREAM_SPLIT", "exact": "DELTA_BYTE_ARRAY"}
    writers = {
        "arrow": arrow(),
        "arrow_small": arrow(row_group_size=700, data_page_size=200, write_batch_size=50, dictionary_pagesize_limit=300,
                             compression="gzip", write_page_checksum=True, use_compliant_nested_type=False),
        "arrow_v2": arrow(data_page_version="2.0", compression="lz4", use_dictionary=False, column_encoding=deltas),
        "arrow_plain": arrow(compression="none", use_dictionary=False, store_decimal_as_integer=True),
        "duckdb": duck("FORMAT parquet"),
        "duckdb_v2": duck("FORMAT parquet, PARQUET_VERSION V2, COMPRESSION zstd"),
        "polars": lambda table, path: polars.from_arrow(table).write_parquet(path, row_group_size=1000),
    }
    for name, writer in writers.items():
        add(name, full, writer)
        add(name + "_empty", full.slice(0, 0), writer)
    add("int96", full.select(["id", "local"]), arrow(use_deprecated_int96_timestamps=True))
    add("half", pa.table({"id": [0, 1, 2], "value": pa.array([1.5, -0.25, 65504.0]).cast(pa.float16())}), arrow())
    duckdb.sql(f"""COPY (SELECT 0 AS id, MAP {{'k': [1]}} AS m, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::uuid AS u, '[1]'::json AS j,
        INTERVAL '1 month 2 days 3 seconds' AS i, 'infinity'::date AS d, '-infinity'::timestamp AS t, 'b'::ENUM ('a', 'b') AS e)
        TO '{folder}/special.parquet'""")
    expected["special"] = [{"id": 0, "m": {"k": [1]}, "u": "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "j": [1],
                            "i": "1 mon 2 days 00:00:03", "d": "infinity", "t": "-infinity", "e": "b"}]
    pq.write_to_dataset(pa.table({"id": [0, 1, 2], "city": ["a/b c", None, "="], "year": [2023, 2024, 2024]}), f"{folder}/hive",
                        partition_cols=["city", "year"])
    expected["hive"] = [{"id": 0, "city": "a/b c", "year": 2023}, {"id": 1, "city": None, "year": 2024}, {"id": 2, "city": "=", "year": 2024}]
    return expected


def read(path):
    connection = duckdb.connect()
    connection.sql("SET TimeZone = 'UTC'")
    return {"arrow": plain(pq.read_table(path, page_checksum_verification=True).to_pylist()),
            "duckdb": plain(connection.sql(f"FROM '{path}'").to_arrow_table().to_pylist()),
            "polars": plain(polars.read_parquet(path).to_dicts())}


json.dump({"write": write, "read": read}[sys.argv[1]](sys.argv[2]), sys.stdout)

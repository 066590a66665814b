"""Parquet and compressed files in COPY and file_fdw. parquet_peers.py compares with other implementations."""

import gzip
import io
import os
import random

import psycopg2
from servers import WORK, TrustingNode, equal, run_tests

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
COLUMNS = """b bool, s int2, i int4, l int8, f float4, d float8, n9 numeric(9, 2), n18 numeric(18, 0), n38 numeric(38, 10),
    n numeric, t text, v varchar(3), c char(2), y bytea, day date, clock time, zoned timetz, ts timestamp, tz timestamptz,
    span interval, u uuid, j json, jb jsonb, ip inet, m mood, p pair, pos positive, ai int[], af float8[], at text[],
    aj jsonb[], ap pair[], an numeric(5, 1)[], docs documents, boxed boxed, days daterange"""
ROWS = r"""(true, -32768, -2147483648, -9223372036854775808, '-0', 'NaN', -9999999.99, 999999999999999999,
     -9999999999999999999999999999.9999999999, 'NaN', 'Zoë', 'abc', 'a', '\x00ff', '4713-01-01 BC', '24:00', '01:02+05:30',
     '1969-12-31 23:59:59.999999', '-infinity', '-1 mon 2 days -0.000001 s', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"b": 1,  "a": 2}',
     'null', '::1/64', 'sad', (1, 'x'), 7, '{1,NULL,3}', '{NaN,-0,Infinity}', '{"",NULL,"NULL"}', '{"[1]","null",NULL}', '{"(1,)"}', '{1.5}',
     '{"[1]","[2]"}', ('null', '{"[1]",2}'), '[2020-01-02,2020-03-04)'),
    (false, 1, 1, 1, 'Infinity', 1e-320, 0, 0, 0, 1e50, '', '', '', '', 'infinity', '00:00', '00:00+00', 'infinity',
     '2020-01-01 00:00+09', '0', '00000000-0000-0000-0000-000000000000', '[]', '{}', '1.2.3.4', 'ok', (NULL, NULL), 1, '{}', '{}', '{}',
     '{}', '{}', '{NULL}', '{"null"}', NULL, 'empty')"""


def copy_out(database, query, options):
    stream = io.BytesIO()
    database.connect().cursor().copy_expert(f"COPY ({query}) TO STDOUT ({options})", stream)
    return stream.getvalue()


def copy_in(database, table, options, data):
    """Returns the number of rows, or the SQLSTATE."""
    cursor = database.connect().cursor()
    try:
        cursor.copy_expert(f"COPY {table} FROM STDIN ({options})", io.BytesIO(data))
    except psycopg2.Error as error:
        return error.pgcode
    return cursor.rowcount


def write(database, query, path):
    (WORK / path).parent.mkdir(parents=True, exist_ok=True)
    database.sql(f"COPY ({query}) TO '{WORK / path}' (FORMAT parquet)")


def foreign(database, name, columns, path, options="format 'parquet'"):
    database.sql(f"CREATE FOREIGN TABLE {name} ({columns}) SERVER files OPTIONS (filename '{WORK / path}', {options})")


def texts(database, table):
    return database.sql(f"SELECT r::text FROM {table} r ORDER BY 1")


def test_every_type(node):
    for compression in ["none", "snappy", "gzip", "zstd", "lz4"]:
        node.sql("DROP TABLE IF EXISTS loaded; CREATE TABLE loaded (LIKE typed)")
        data = copy_out(node, "TABLE typed", f"FORMAT parquet, COMPRESSION {compression}")
        equal(copy_in(node, "loaded", "FORMAT parquet", data), 3)
        equal(texts(node, "loaded"), texts(node, "typed"))
    node.sql("SET DateStyle = 'SQL, DMY'", f"COPY typed TO '{WORK}/typed.parquet' (FORMAT parquet)")
    foreign(node, "typed_file", COLUMNS, "typed.parquet")
    equal(texts(node, "typed_file"), texts(node, "typed"))
    equal(copy_in(node, "loaded", "FORMAT parquet", copy_out(node, "TABLE typed LIMIT 0", "FORMAT parquet")), 0)


def test_columns_match_by_name(node):
    data = copy_out(node, """SELECT '2' AS "B", 1 AS a, ARRAY[1] AS c, 0 AS extra, -1 AS negative""", "FORMAT parquet")
    node.sql("CREATE TABLE named (a numeric(3, 1), b int, c jsonb, d int DEFAULT 4); CREATE TABLE checked (negative positive)")
    equal([copy_in(node, table, "FORMAT parquet", data) for table in ["named", "named (a, b, c)", "checked"]], ["42703", 1, "23514"])
    equal(texts(node, "named"), [("(1.0,2,[1],4)",)])


def test_values_that_do_not_fit(node):
    for state, query in [("0A000", "SELECT '{{1}}'::int[]"), ("22003", "SELECT 'NaN'::numeric(3, 1)"), ("42701", "SELECT 1 a, 2 a"),
                         ("22008", "SELECT timestamp '294276-01-01'")]:
        node.fails(state, f"COPY ({query}) TO '{WORK}/unfit' (FORMAT parquet)")
    node.fails("22023", "COPY typed TO STDOUT (COMPRESSION snappy)")
    node.fails("22023", "COPY typed FROM STDIN (FORMAT parquet, COMPRESSION gzip)")
    node.fails("42601", "COPY typed TO STDOUT (FORMAT parquet, ENCODING latin1)")


def test_row_groups_and_columns_are_pruned(node):
    # A scan fails if it reads `bad` in the second of the three row groups.
    write(node, """SELECT g AS id, lpad(g::text, 6, '0') AS name, CASE g WHEN 200000 THEN 'x' ELSE '1' END AS bad,
        CASE g WHEN 5 THEN 'NaN' ELSE g::float8 END AS f FROM generate_series(1, 250000) g""", "groups.parquet")
    foreign(node, "groups", "id int8, name varchar, bad int, f float8", "groups.parquet")
    node.fails("22P02", "SELECT sum(bad) FROM groups")
    equal(node.sql("SELECT count(*), sum(id) FROM groups"), [(250000, 31250125000)])
    for condition, count in [("id <= 122880", 122880), ("122881 > id", 122880), ("id > 245760", 4240), ("id IN (1, NULL, 250000)", 2),
                             ("name = '000007'", 1), ("f < 3", 2), ("id = 1 + 1 AND name > ''", 1)]:
        equal((condition, node.value(f"SELECT count(bad) FROM groups WHERE {condition}")), (condition, count))
    equal(node.value("PREPARE p AS SELECT count(bad) FROM groups WHERE id = $1", "SET plan_cache_mode = force_generic_plan", "EXECUTE p(3)"), 1)
    for condition, count in [("id <= 122881", 122881), ("id >= 245760", 4241), ("f > 1e9", 1), ("id = (SELECT 200000)", 1), ("id <> 1", 249999),
                             ("id < 1.5", 1), ("name COLLATE unicode < '000003'", 2), ("id = 1 OR id = 200000", 2)]:
        equal((condition, node.value(f"SELECT count(*) FROM groups WHERE {condition}")), (condition, count))


def test_folders_and_import(node):
    for day, city in [("2024-01-01", "A%2FB"), ("2024-01-02", "__HIVE_DEFAULT_PARTITION__")]:
        write(node, "SELECT 1 AS n, ARRAY['x'] AS tags", f"lake/sales/day={day}/city={city}/part.parquet")
    (WORK / "lake/sales/_SUCCESS").touch()
    write(node, "SELECT 1.5::numeric(4, 1) AS rate, '{}'::json AS doc", "lake/rates.parquet")
    statement = f"IMPORT FOREIGN SCHEMA lake {{}} FROM SERVER files INTO lake OPTIONS (directory '{WORK}/lake')".format
    (WORK / "lake/junk.parquet").touch()
    node.sql("CREATE SCHEMA lake", statement("LIMIT TO (rates)"), statement("EXCEPT (rates, junk)"))
    equal(node.value("""SELECT string_agg(format_type(atttypid, atttypmod), ' ' ORDER BY attrelid, attnum) FROM pg_attribute
        WHERE attrelid IN ('lake.rates'::regclass, 'lake.sales'::regclass) AND attnum > 0"""), "numeric(4,1) jsonb integer text[] date text")
    equal(texts(node, "lake.sales"), [("(1,{x},2024-01-01,A/B)",), ("(1,{x},2024-01-02,)",)])
    (WORK / "lake/sales/day=2024-01-02/broken.parquet").write_text("PAR1")
    assert "broken.parquet" in node.fails("22P04", "TABLE lake.sales")
    equal(node.value("SELECT count(*) FROM lake.sales WHERE day < '2024-01-02'"), 1)

    node.sql("CREATE ROLE analyst LOGIN; GRANT ALL ON SCHEMA lake TO analyst; GRANT USAGE ON FOREIGN SERVER files TO analyst",
             "GRANT SELECT ON lake.rates TO analyst")
    analyst = node.database("postgres", "analyst")
    assert "import files" in analyst.fails("42501", statement(""))
    equal(analyst.value("SELECT count(*) FROM lake.rates"), 1)
    foreign(node, "missing", "n int", "nothing")
    node.fails("58P01", "TABLE missing")


def test_unusual_names(node):
    write(node, "SELECT 1 AS xmin", "odd/boxes/Source=a.parquet/0.parquet")
    node.sql(f"IMPORT FOREIGN SCHEMA odd FROM SERVER files INTO public OPTIONS (directory '{WORK}/odd')")
    equal(node.sql('SELECT xmin_, "Source" FROM boxes'), [(1, "a.parquet")])
    foreign(node, "sources", "source text", "odd/boxes")
    equal(node.value("TABLE sources"), "a.parquet")


def test_policies_and_masks(node):
    write(node, "SELECT g AS id, g * 10 AS secret FROM generate_series(1, 3) g", "guarded.parquet")
    node.sql("CREATE ROLE clerk LOGIN; CREATE TABLE guarded (id int, secret int); GRANT SELECT ON guarded TO clerk",
             f"CREATE FOREIGN TABLE guarded_file () INHERITS (guarded) SERVER files OPTIONS (filename '{WORK}/guarded.parquet', format 'parquet')",
             "ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY visible ON guarded USING (secret < 30)")
    clerk = node.database("postgres", "clerk")
    equal(clerk.sql("SELECT id FROM guarded WHERE id > 1"), [(2,)])
    node.sql("CREATE TABLE masked AS TABLE guarded; GRANT SELECT ON masked TO clerk; CREATE POLICY m ON masked USING (aerolith.mask(secret, 0))")
    equal(copy_in(node, "masked", "FORMAT parquet", copy_out(clerk, "TABLE masked", "FORMAT parquet")), 3)
    equal(node.value("SELECT count(*) FROM masked WHERE secret = 0"), 3)


def test_corrupt_files(node):
    print("seed", SEED)
    rng = random.Random(SEED)
    data = copy_out(node, "TABLE typed", "FORMAT parquet, COMPRESSION none")
    equal(copy_in(node, "loaded", "FORMAT parquet", data.replace("Zoë".encode(), b"Zoey", 1)), "22P04")
    equal([copy_in(node, "loaded", "FORMAT parquet", part) for part in [b"", data[:-1], data[-20:]]], ["22P04"] * 3)
    for _ in range(100):
        at = rng.randrange(len(data))
        outcome = copy_in(node, "loaded", "FORMAT parquet", data[:at] + rng.randbytes(1) + data[at + 1:])
        assert outcome is not None and outcome != "XX000", at


def test_compressed_streams(node):
    query = "SELECT g, md5(g::text) FROM generate_series(1, 20000) g"
    plain = copy_out(node, query, "FORMAT csv")
    equal(gzip.decompress(copy_out(node, query, "FORMAT csv, COMPRESSION gzip")), plain)
    node.sql("CREATE TABLE lines (n int, hash text)")
    for method, data in [("gzip", gzip.compress(plain)), ("zstd", copy_out(node, query, "FORMAT csv, COMPRESSION zstd"))]:
        equal([copy_in(node, "lines", f"FORMAT csv, COMPRESSION {method}", each) for each in [data + data, data[:-1], plain, b""]],
              [40000, "22P04", "22P04", "22P04"])
    node.sql(f"COPY lines TO '{WORK}/lines.zst'")
    equal((WORK / "lines.zst").read_bytes()[:4], b"\x28\xb5\x2f\xfd")
    foreign(node, "lines_file", "n int, hash text", "lines.zst", "format 'text'")
    equal(node.value("SELECT count(*) FROM lines_file"), 80000)


if __name__ == "__main__":
    server = TrustingNode()
    server.sql("CREATE EXTENSION file_fdw; CREATE SERVER files FOREIGN DATA WRAPPER file_fdw",
               "CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE TYPE pair AS (a int, b text); CREATE DOMAIN positive AS int CHECK (VALUE > 0)",
               "CREATE DOMAIN documents AS jsonb[]; CREATE TYPE boxed AS (one jsonb, many jsonb[])",
               f"CREATE TABLE typed ({COLUMNS}); INSERT INTO typed VALUES {ROWS}; INSERT INTO typed DEFAULT VALUES")
    run_tests(server)

"""generate.py SCALE: writes TPC-H into the current folder, using DuckDB's built-in generator: a TABLE.tsv for each
table, and the queries 1.sql to 22.sql."""
import pathlib
import sys

import duckdb

database = duckdb.connect()
database.execute(f"SET enable_progress_bar = false; CALL dbgen(sf = {float(sys.argv[1])})")
for (table,) in database.sql("SHOW TABLES").fetchall():
    database.execute(f"COPY {table} TO '{table}.tsv' (DELIMITER '\t', HEADER false)")
for number, query in database.sql("SELECT query_nr, query FROM tpch_queries()").fetchall():
    pathlib.Path(f"{number}.sql").write_text(query)

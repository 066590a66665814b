"""Writes TPC-DS into the current folder, by the generator that DuckDB has built in: schema.sql, a TABLE.csv for each table, and
queries 1.sql to 99.sql, each with DuckDB's rows in N.rows.   generate.py SCALE"""
import sys

import duckdb

# Of the other tables it is the first column.
KEYS = {
    "catalog_returns": "cr_item_sk, cr_order_number",
    "catalog_sales": "cs_item_sk, cs_order_number",
    "inventory": "inv_date_sk, inv_item_sk, inv_warehouse_sk",
    "store_returns": "sr_item_sk, sr_ticket_number",
    "store_sales": "ss_item_sk, ss_ticket_number",
    "web_returns": "wr_item_sk, wr_order_number",
    "web_sales": "ws_item_sk, ws_order_number",
}

database = duckdb.connect()
database.execute(f"SET enable_progress_bar = false; SET integer_division = true; CALL dsdgen(sf = {float(sys.argv[1])})")
with open("schema.sql", "w") as schema:
    for (table,) in database.sql("SHOW TABLES").fetchall():
        columns = database.sql(f"DESCRIBE {table}").fetchall()
        key = KEYS.get(table, columns[0][0])
        print(f"CREATE TABLE {table} ({', '.join(f'{name} {kind}' for name, kind, *_ in columns)}, PRIMARY KEY ({key}));", file=schema)
        database.execute(f"COPY {table} TO '{table}.csv' (HEADER false)")
for number, query in database.sql("SELECT query_nr, query FROM tpcds_queries()").fetchall():
    with open(f"{number}.sql", "w") as text, open(f"{number}.rows", "w") as rows:
        text.write(query)
        for row in database.sql(query).fetchall():
            print("|".join("" if value is None else str(value) for value in row), file=rows)

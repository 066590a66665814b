"""Measures the server CPU time of reads from a table that is eight times the cache. reads.sh starts the servers."""
import random
import sys

from server import Server

ROWS_PER_ACCOUNT = 50
# A name, the number of runs, and a statement for a random row.
READS = [("by key", 4000, lambda row: f"SELECT * FROM payment WHERE id = {row}"),
         ("100 rows by key range", 1000, lambda row: f"SELECT * FROM payment WHERE id BETWEEN {row} AND {row + 99}"),
         ("50 rows by secondary index", 500, lambda row: f"SELECT * FROM payment WHERE account = {row // ROWS_PER_ACCOUNT}")]


def load(server, rows):
    server.run(f"""CREATE TABLE payment (id bigint PRIMARY KEY, account int, amount numeric(10, 2), at timestamptz, note text);
        INSERT INTO payment SELECT id, id * 7919 % {rows // ROWS_PER_ACCOUNT}, id % 9973 / 7.0, '2025-01-01'::date + id * interval '1 s',
            md5(id::text) || repeat(' paid for order ' || id % 1000, 9) FROM generate_series(1, {rows}::bigint) id;
        CREATE INDEX ON payment (account)""")
    for command in "VACUUM ANALYZE payment", "CHECKPOINT":
        server.run(command)


def main(rows, our_pid, our_conninfo, their_conninfo):
    servers = Server(our_conninfo, our_pid), Server(their_conninfo)
    for server in servers:
        if server.rows("SELECT to_regclass('payment') IS NULL") == [["t"]]:
            load(server, int(rows))
    print(f"{'read':32}{'ours, us':>12}{'PostgreSQL':>12}{'ratio':>8}")
    for name, runs, statement in READS:
        micros = [0, 0]
        # The servers take turns. The first turn fills their caches.
        for turn in range(5):
            statements = [statement(random.randrange(1, int(rows) - 100)) for _ in range(runs)]
            for side, server in enumerate(servers):
                before = server.cpu_micros()
                for sql in statements:
                    server.run(sql)
                micros[side] += (server.cpu_micros() - before) / (4 * runs) if turn > 0 else 0
        print(f"{name:32}{micros[0]:12.0f}{micros[1]:12.0f}{micros[0] / micros[1]:8.2f}", flush=True)
    print("table size: " + " and ".join(server.rows("SELECT pg_size_pretty(pg_table_size('payment'))")[0][0] for server in servers))


main(*sys.argv[1:])

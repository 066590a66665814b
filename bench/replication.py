"""Measures draining a slot, applying a backlog, and the cost of a slot for writers, beside PostgreSQL 15.

A transaction is that of `pgbench --skip-some-updates`: one UPDATE and one INSERT. All servers use fsync, and both
subscribers have the default options and read the same backlog from PostgreSQL. The servers take turns in each round.
"""

import argparse
import collections
import contextlib
import os
import statistics
import time
from pathlib import Path

from servers import BINARY, HANG_TIMEOUT, PG_BIN, WORK, Node, Postgres, equal, run

CLIENTS = 8

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("binary")
parser.add_argument("baseline", nargs="?", help="an earlier binary, to compare writers without a slot")
parser.add_argument("--short", action="store_true", help="run three small rounds instead of five large ones")
parser.add_argument("--transactions", type=int, help="transactions in each measurement")
options = parser.parse_intermixed_args()
transactions = (options.transactions or (16_000 if options.short else 200_000)) // CLIENTS * CLIENTS
rates = collections.defaultdict(list)
cpu_micros = collections.defaultdict(list)


def cpu_seconds(server):
    """Returns the CPU time of the server and of its child processes, including those that have exited."""
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = path.read_text().rpartition(")")[2].split()
            if server.process.pid in (int(path.parent.name), int(fields[1])):
                ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


@contextlib.contextmanager
def measure(server, activity):
    cpu, began = cpu_seconds(server), time.monotonic()
    yield
    rates[server, activity].append(transactions / (time.monotonic() - began))
    cpu_micros[server, activity].append((cpu_seconds(server) - cpu) / transactions * 1e6)


def write(server, activity):
    with measure(server, activity):
        run(PG_BIN / "pgbench", "-nN", "-Mprepared", f"-c{CLIENTS}", f"-t{transactions // CLIENTS}", server.conninfo)


def write_in_bulk(activity):
    """Counts ten rows, which are inserted, updated and deleted, as one transaction."""
    ours.sql("CREATE TABLE bulk (id int PRIMARY KEY, n int, note text)")
    with measure(ours, activity):
        ours.sql(f"INSERT INTO bulk SELECT i, i, repeat('x', 60) || i FROM generate_series(1, {10 * transactions}) i",
                 "UPDATE bulk SET n = n + 1", "DELETE FROM bulk")
    ours.sql("DROP TABLE bulk")


def write_and_drain(server):
    server.sql("SELECT pg_create_logical_replication_slot('drain', 'pgoutput')")
    write(server, "slot")
    server.sql("INSERT INTO marker VALUES ('end of the backlog')")
    end, output = server.value("SELECT pg_current_wal_lsn()"), WORK / "changes"
    with measure(server, "drain"):
        run(PG_BIN / "pg_recvlogical", "-d", server.conninfo, "--slot=drain", "--start", "--no-loop", f"--endpos={end}",
            "--fsync-interval=0", f"--file={output}", "-oproto_version=1", "-opublication_names=bench")
    assert b"end of the backlog" in output.read_bytes()[-1000:]
    output.unlink()
    server.wait_for("SELECT active FROM pg_replication_slots WHERE slot_name = 'drain'", False)
    server.sql("SELECT pg_drop_replication_slot('drain')")


def apply_backlog(server):
    with contextlib.closing(server.connect()) as connection, measure(server, "apply"):
        cursor, deadline = connection.cursor(), time.monotonic() + HANG_TIMEOUT
        cursor.execute("ALTER SUBSCRIPTION bench ENABLE")
        while cursor.rowcount < 1 and time.monotonic() < deadline:
            time.sleep(0.005)
            cursor.execute("TABLE marker")
    equal(server.value("SELECT count(*) FROM pgbench_history"), transactions)
    server.sql("DROP SUBSCRIPTION bench", "TRUNCATE marker, pgbench_history")


def run_with_slots():
    for subscriber in subscribers:
        subscriber.sql(f"""CREATE SUBSCRIPTION bench CONNECTION '{postgres.conninfo}' PUBLICATION bench
                           WITH (copy_data = false, enabled = false, slot_name = apply_{subscriber.port})""")
    write_and_drain(ours)
    write_and_drain(postgres)
    for subscriber in subscribers:
        apply_backlog(subscriber)


def run_without_slots():
    for server in writers:
        write(server, "no slot")


def report(title, measured, reference, goal):
    ratios = [a / b for a, b in zip(rates[measured], rates[reference])]
    figures = (f"{statistics.median(table[measured]):.0f} / {statistics.median(table[reference]):.0f}" for table in (rates, cpu_micros))
    print_row(title, *figures, f"{statistics.median(ratios):.2f}", goal, " ".join(f"{ratio:.2f}" for ratio in ratios))


def print_row(*cells):
    print("{:44}{:>17}{:>18}{:>7}{:>6}  {}".format(*cells))


def start_postgres():
    return Postgres(fsync="on", shared_buffers="512MB", max_wal_size="4GB", wal_retrieve_retry_interval="20ms")


print(run(BINARY, "version"), f"{transactions} transactions in each measurement, {CLIENTS} clients", sep="")
ours, postgres = writers = [Node(), start_postgres()]
subscribers = [Node(), start_postgres()]
if options.baseline:
    baseline = Node(start=False)
    baseline.command[0] = options.baseline
    baseline.start()
    writers.append(baseline)
for each in writers + subscribers:
    run(PG_BIN / "pgbench", "--initialize", each.conninfo)
    each.sql("CREATE TABLE marker (note text)")
for each in writers:
    each.sql("CREATE PUBLICATION bench FOR ALL TABLES")
    write(each, "warm-up")

phases = [run_without_slots, run_with_slots]
for _ in range(3 if options.short else 5):
    for phase in phases:
        phase()
    phases.reverse()
for has_slot in (False, True, True, False) * 2:
    if has_slot:
        ours.sql("SELECT pg_create_logical_replication_slot('bulk', 'pgoutput')")
    write_in_bulk("bulk with slot" if has_slot else "bulk")
    ours.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")

print_row("medians", "transactions/s", "server CPU us/tx", "ratio", "goal", "rounds")
report("drain a slot: AerolithDB / PostgreSQL", (ours, "drain"), (postgres, "drain"), "1.5")
report("apply a backlog: AerolithDB / PostgreSQL", *((each, "apply") for each in subscribers), "3")
report("AerolithDB writers: with / without a slot", (ours, "slot"), (ours, "no slot"), "0.9")
report("AerolithDB bulk: with / without a slot", (ours, "bulk with slot"), (ours, "bulk"), "0.9")
report("PostgreSQL writers: with / without a slot", (postgres, "slot"), (postgres, "no slot"), "")
if options.baseline:
    report("writers without a slot: binary / baseline", (ours, "no slot"), (baseline, "no slot"), "1")

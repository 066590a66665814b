"""Drops the secondary indexes of three applications, follows the index advice, and compares the server's CPU time with the
original. advice.sh starts the server, and loads each application into a database of its name."""
import statistics
import sys
import time
from pathlib import Path

import tpcc
from measure import instance, read_workloads
from server import Server

ROUNDS, RUNS = 2, 4
SECONDARY_INDEXES = """SELECT indexrelid::regclass FROM pg_index JOIN pg_class c ON c.oid = indexrelid
    WHERE NOT indisunique AND NOT indisexclusion AND NOT relispartition AND relnamespace::regnamespace::text NOT IN ('pg_catalog', 'pg_toast', 'aerolith')"""


def run_application(name, server):
    """Returns the mean CPU microseconds of each kind of statement or transaction."""
    if name == "tpcc":
        return [statistics.mean(times) for kind, times in tpcc.measure(server)[0].items() if kind != "mix"]
    micros = []
    for kind, sql in read_workloads(Path(__file__).with_name(f"{name}.txt")):
        if kind != "setup" and not kind.startswith(("catalog_", "reflect_", "write_ddl")):
            server.run(instance(sql, 0))
            before = server.cpu_micros()
            for run in range(1, RUNS + 1):
                server.run(instance(sql, run))
            micros.append((server.cpu_micros() - before) / RUNS)
    return micros


def main(pid, conninfo):
    print(f"{'CPU time over the original':28}{'indexes':>8}{'total':>8}{'geometric mean':>16}")
    for name in "tpcc", "shop", "services":
        server = Server(f"{conninfo} dbname={name}", pid)
        for kind, sql in read_workloads(Path(__file__).with_name(f"{name}.txt")) if name != "tpcc" else []:
            if kind == "setup":
                server.run(sql)
        def best_of(runs):
            """Background work, such as the compaction after a load, inflates some runs."""
            return [min(times) for times in zip(*(run_application(name, server) for _ in range(runs)))]

        original = best_of(3)

        def report(step, runs):
            micros = best_of(runs)
            print(f"{name + ', ' + step:28}{len(server.rows(SECONDARY_INDEXES)):8}{sum(micros) / sum(original):8.2f}"
                  f"{statistics.geometric_mean(now / before for now, before in zip(micros, original)):16.2f}", flush=True)

        for index, in server.rows(SECONDARY_INDEXES):
            server.run(f"DROP INDEX {index}")
        report("dropped", 1)
        for number in range(1, ROUNDS + 1):
            time.sleep(6)  # A statement reaches the history within five seconds.
            for command, in server.rows("SELECT command FROM aerolith.index_advice WHERE action = 'create'"):
                server.run(command)
            server.run("ANALYZE")
            report(f"advice {number}", 3)


main(*sys.argv[1:])

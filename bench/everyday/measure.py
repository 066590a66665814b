"""Measures the server CPU time of each workload on both servers. everyday.sh starts them."""
import math
import re
import sys
import time

from server import Server

SECONDS_PER_WORKLOAD = 0.1
MAX_RUNS = 300


def read_workloads(path):
    """Returns the name and the SQL of each line of a file such as shop.txt."""
    with open(path) as file:
        lines = [line.strip().split(": ", 1) for line in file if line.strip() and not line.startswith("#")]
    return [(name, f"BEGIN; {sql}; ROLLBACK" if name.startswith("write") else sql) for name, sql in lines]


def instance(sql, run):
    return sql.replace("{n}", str(run * 377 % 1000 + 1))


def measure(server, sql, seconds=SECONDS_PER_WORKLOAD):
    """Returns the rows and the CPU microseconds of one run, after a run that warms the caches."""
    rows = server.run(instance(sql, 0))
    before, deadline, runs = server.cpu_micros(), time.monotonic() + seconds, 0
    while runs < 2 or (runs < MAX_RUNS and time.monotonic() < deadline):
        runs += 1
        server.run(instance(sql, runs))
    return rows, (server.cpu_micros() - before) / runs


def main(workloads, pattern, our_pid, our_conninfo, their_conninfo):
    servers = Server(our_conninfo, our_pid), Server(their_conninfo)
    ratios = []
    print(f"{'workload':32}{'ours, us':>12}{'PostgreSQL':>12}{'ratio':>8}")
    for name, sql in read_workloads(workloads):
        if name == "setup":
            for server in servers:
                server.run(sql)
        elif re.search(pattern, name):
            (our_rows, ours), (their_rows, theirs) = (measure(server, sql) for server in servers)
            if our_rows != their_rows:
                sys.exit(f"{name}: {our_rows} rows, but PostgreSQL returns {their_rows}")
            ratios.append(ours / theirs)
            print(f"{name:32}{ours:12.0f}{theirs:12.0f}{ratios[-1]:8.2f}", flush=True)
    if ratios:
        mean = math.exp(sum(map(math.log, ratios)) / len(ratios))
        print(f"{len(ratios)} workloads: {mean:.2f} times PostgreSQL's CPU time in the geometric mean; "
              f"{sum(r > 3 for r in ratios)} above 3 times, {sum(r > 10 for r in ratios)} above 10 times")


if __name__ == "__main__":
    main(*sys.argv[1:])

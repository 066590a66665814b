"""Measures the scheduler on this machine, by default on one node and on six.

    bench/tenants.sh BINARY [NODES ...] [neighbor] [weights] [overload] [writes]

neighbor  one client's point queries, alone and beside 16 greedy sessions of another role
weights   the CPU time of two busy resource groups with weights of 3 to 1, and of a group with a cap
overload  the throughput of one role by its number of clients, and the elections meanwhile
writes    sustained inserts, and how often RocksDB stalls them

AEROLITH_BENCH_SECONDS is the length of one measurement (5).
"""
import contextlib
import os
import re
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests" / "replication"))

from servers import PG_BIN, WORK, TrustingCluster, TrustingNode, run, spawn

SECONDS = int(os.environ.get("AEROLITH_BENCH_SECONDS", 5))
ROWS, CORES = 100_000, len(os.sched_getaffinity(0))
KEY = f"\\set id random(1, {ROWS})\n"
SCRIPTS = {
    "point queries": KEY + "SELECT v FROM t WHERE id = :id",
    "updates": KEY + "UPDATE t SET n = n + 1 WHERE id = :id",
    "short loops": "SELECT max(md5(i::text)) FROM generate_series(1, 1500) i",
    "scans": "SELECT max(md5(v)) FROM t",
    "endless queries": "SELECT count(*) FROM (SELECT generate_series(1, 100000000000)) x",
    "PL/pgSQL loops": "DO $$BEGIN LOOP END LOOP; END$$",
    "long function calls": "SELECT repeat('a', 3000000) LIKE '%' || repeat('a_', 500000) || 'b%'",
    "inserts": "INSERT INTO log SELECT gen_random_uuid(), (SELECT v FROM noise) FROM generate_series(1, 200)",
}


def pgbench(node, role, script, clients, seconds, *options):
    path = WORK / re.sub(r"\W", "_", script)
    if not path.exists():
        path.write_text(SCRIPTS[script] + ";\n")
    return [PG_BIN / "pgbench", "-n", "-Mprepared", f"-c{clients}", f"-T{seconds}", "-f", path, *options,
            node.database("postgres", role).conninfo]


def start_clients(nodes, role, script, clients, seconds):
    """Starts one pgbench for each node that gets a client."""
    counts = [len(range(i, clients, len(nodes))) for i in range(len(nodes))]
    return [spawn(*pgbench(node, role, script, count, seconds), stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            for node, count in zip(nodes, counts) if count]


@contextlib.contextmanager
def load(nodes, role, script, clients):
    processes = start_clients(nodes, role, script, clients, 3600)
    time.sleep(1)
    yield
    for process in processes:
        assert process.poll() is None, process.stdout.read()
        process.kill()
        process.wait()
    nodes[0].wait_for(f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = '{role}'", 0)


def throughput(nodes, script, clients, seconds=SECONDS):
    total = 0
    for process in start_clients(nodes, "greedy", script, clients, seconds):
        output = process.communicate()[0]
        assert process.returncode == 0, output
        total += float(re.search(r"tps = ([\d.]+)", output)[1])
    return total


def point_queries(node):
    """Returns the rate of one client, and its 99th percentile in microseconds."""
    run(*pgbench(node, "neighbor", "point queries", 1, SECONDS, "-l", f"--log-prefix={WORK}/latencies"))
    (log,) = WORK.glob("latencies.*")
    micros = sorted(int(line.split()[2]) for line in log.read_text().splitlines())
    log.unlink()
    return len(micros) / SECONDS, micros[len(micros) * 99 // 100]


def neighbor(nodes):
    point_queries(nodes[-1])  # warms the caches
    print("  one client beside 16 greedy sessions, relative to its rate alone. Target: 45 %, p99 5 x")
    before = point_queries(nodes[-1])
    for script in list(SCRIPTS)[:-1]:
        with load(nodes, "greedy", script, 16):
            beside, slowest = point_queries(nodes[-1])
        after = point_queries(nodes[-1])
        rate, p99 = map(statistics.mean, zip(before, after))
        print(f"  beside {script:20} {100 * beside / rate:4.0f} %   p99 {slowest / p99:5.1f} x   (alone {rate:.0f}/s)")
        before = after


def cpu_cores(node, *roles):
    def used():
        return [float(node.value(f"SELECT coalesce(sum(cpu_time), 0) FROM aerolith.tenant_usage WHERE usename = '{role}'"))
                for role in roles]

    before = used()
    time.sleep(SECONDS)
    return [(after - earlier) / 1000 / SECONDS for after, earlier in zip(used(), before)]


def weights(nodes):
    node = nodes[0]
    for name, options in (("heavy", "cpu_weight = 300"), ("light", "cpu_weight = 100"), ("capped", "cpu_cap = 10")):
        node.sql(f"CREATE RESOURCE GROUP {name} WITH ({options})", f"CREATE ROLE {name} LOGIN RESOURCE GROUP {name}")
    for of_heavy, of_light in (("endless queries",) * 2, ("scans",) * 2, ("short loops",) * 2, ("point queries",) * 2,
                               ("PL/pgSQL loops", "long function calls"), ("endless queries", "short loops"),
                               ("short loops", "endless queries")):
        with load([node], "heavy", of_heavy, 4 * CORES), load([node], "light", of_light, 8 * CORES):
            heavy, light = cpu_cores(node, "heavy", "light")
        print(f"  weights 3 : 1, {of_heavy + ' : ' + of_light:38} {heavy / light:4.1f} : 1, {heavy + light:.2f} cores in all")
    for script in ("endless queries", "short loops", "long function calls"):
        with load([node], "capped", script, 4):
            print(f"  cap of 10 %, {script:20} {100 * cpu_cores(node, 'capped')[0] / CORES:4.1f} %")


def metric(node, name):
    return node.value(f"SELECT coalesce(sum(value), 0) FROM aerolith.node_metrics WHERE name = '{name}'")


def terms(node):
    return node.value("SELECT sum(term) FROM (SELECT max(term) AS term FROM aerolith.raft_groups GROUP BY consensus_group) x") or 0


def overload(nodes):
    for script in ("point queries", "updates", "short loops", "scans"):
        # Every node has as many clients as the others, because a statement is cheaper on the node of its rows.
        rates = {clients: throughput(nodes, script, clients) for clients in (len(nodes) << i for i in range(6))}
        peak = max(rates, key=rates.get)
        saturating = min(clients for clients, rate in rates.items() if rate >= 0.9 * rates[peak])
        before = terms(nodes[0])
        # The speed of a machine drifts, so the two loads alternate.
        ratio = statistics.median(throughput(nodes, script, 10 * saturating) / throughput(nodes, script, peak)
                                  for _ in range(3))
        print(f"  {script:14} peak {rates[peak]:7.0f}/s, saturated by {saturating:3} clients; at 10 x: "
              f"{100 * ratio:3.0f} % (target 90 %), {terms(nodes[0]) - before} elections")


def writes(nodes):
    node = nodes[0]
    node.sql("CREATE TABLE log (id uuid PRIMARY KEY, v text)", "GRANT ALL ON log TO PUBLIC",
             "CREATE TABLE noise AS SELECT string_agg(md5(i::text), '') AS v FROM generate_series(1, 32) i",
             "GRANT SELECT ON noise TO PUBLIC")
    before = terms(node)
    rate = throughput(nodes, "inserts", 16, 4 * SECONDS)
    print(f"  inserts: {rate * 200 * 1024 / 1e6:.0f} MB/s, {metric(node, 'commits_throttled')} commits throttled, "
          f"{metric(node, 'store_write_stalls')} stalls of RocksDB, {terms(node) - before} elections")


def main():
    sys.stdout.reconfigure(line_buffering=True)
    arguments = sys.argv[2:]
    parts = (neighbor, weights, overload, writes)
    for size in [int(word) for word in arguments if word.isdigit()] or (1, 6):
        server = TrustingNode() if size == 1 else TrustingCluster(size, timeout_scale=1)
        nodes = [server] if size == 1 else server.nodes
        server.sql("CREATE ROLE greedy LOGIN", "CREATE ROLE neighbor LOGIN", "CREATE TABLE t (id int PRIMARY KEY, n int, v text)",
                   f"INSERT INTO t SELECT i, 0, md5(i::text) FROM generate_series(1, {ROWS}) i", "ANALYZE t",
                   "GRANT ALL ON t TO PUBLIC")
        if size > 1:
            time.sleep(15)  # for the leader balancer
        print(f"{size} node{'s' if size > 1 else ''}, {CORES} cores")
        for part in [part for part in parts if part.__name__ in arguments] or parts:
            part(nodes)
        server.kill()


main()

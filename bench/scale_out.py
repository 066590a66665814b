"""Measures the work that each node does for a transaction, in clusters of several sizes on this machine.

The nodes share the machine's cores, so elapsed time shows nothing. The figures are CPU time and counts, minus those of
the idle cluster. Projected throughput is 1 / the CPU time of the busiest node: the limit with one core for each node,
and no limit from disks or the network. Every node has the same number of clients and runs as many transactions.
"""
import argparse
import contextlib
import ctypes
import math
import os
import random
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from plot import TEXT, WIN, label

ROWS = 20_000
LAYOUTS = "default", "sharded"
KEYS = "".join(f"\\set {key} random(1, {ROWS})\n" for key in "atb")
READ = "SELECT balance FROM account WHERE id = :a;\n"
UPDATE = "UPDATE account SET balance = balance + 1 WHERE id = :a;\n"
WAREHOUSES, ITEMS = 180, 200
STARTUP_TRANSACTIONS = 6  # of each client, after which its statements have generic plans


def order_line(n):
    """Returns the statements for one line of an order. The items ascend, so that orders cannot deadlock."""
    return f"""\\set i random({n * ITEMS // 10 + 1}, {(n + 1) * ITEMS // 10})
        SELECT price FROM item WHERE i = :i;
        UPDATE stock SET quantity = quantity - 1 WHERE w = :w AND i = :i RETURNING quantity;
        INSERT INTO order_line VALUES (:w, :d, :o, {n}, :i);\n"""


# The script of each load, and the number of transactions of each client in a short round.
LOADS = {
    "point read": (READ, 400),
    "update": (UPDATE, 100),
    "tpcb-like": (f"""BEGIN;\n{UPDATE}{READ}UPDATE teller SET balance = balance + 1 WHERE id = :t;
                      UPDATE branch SET balance = balance + 1 WHERE id = :b;
                      INSERT INTO history VALUES (:a, :t, :b, now());
                      END;\n""", 40),
    "TPC-C new-order": (f"""\\set w random(1, {WAREHOUSES})\n\\set d random(1, 10)\nBEGIN;
        UPDATE district SET next_order = next_order + 1 WHERE w = :w AND d = :d RETURNING next_order AS o \\gset
        INSERT INTO customer_order VALUES (:w, :d, :o);\n{"".join(map(order_line, range(10)))}END;\n""", 10),
    "serializable transfer": (f"""BEGIN ISOLATION LEVEL SERIALIZABLE;\n{READ}{UPDATE}
        UPDATE account SET balance = balance - 1 WHERE id = :b;\nEND;\n""", 40),
    "update with a changefeed": (UPDATE.replace("account", "watched"), 100),
    "endorsed update": (UPDATE, 100),  # only byzantine.py runs it by default
}
STATEMENTS = {
    "insert of 2,000 rows": f"INSERT INTO account SELECT n + {ROWS}, 0 FROM generate_series(1, 2000) n",
    "insert of 2,000 rows, serial key": "INSERT INTO teller (balance) SELECT 0 FROM generate_series(1, 2000)",
    "UPDATE ... IN, 200 keys": f"UPDATE account SET balance = 0 WHERE id IN {tuple(range(1, ROWS, ROWS // 200))}",
}
COUNTERS = """
    SELECT sum(value) FILTER (WHERE name IN ('peer_frames_sent', 'peer_frames_received')),
           sum(value) FILTER (WHERE name = 'entries_committed'),
           sum(value) FILTER (WHERE name = 'log_syncs'),
           (SELECT max(applied_index) FROM aerolith.raft_groups WHERE consensus_group = 1)
    FROM aerolith.node_metrics GROUP BY node ORDER BY node"""
ARRANGEMENT = """
    SELECT * FROM aerolith.row_places; SELECT * FROM aerolith.replicas; SELECT leader FROM aerolith.shards"""


def cpu_micros(pid):
    """Returns the CPU time of all threads of a process. /proc has it only in steps of 10 ms."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) != 0:
        sys.exit(f"bench: the node with process ID {pid} has exited")
    return time.clock_gettime(clock.value) * 1e6


def can_disable_polling(binary):
    """Busy polling would count as work. Early baselines have no setting for it."""
    return b"aerolith.disabled_fast_paths" in Path(binary).read_bytes()


class Cluster:
    """The processes of `aerolith demo`, or a standalone node. Nodes are numbered from 1."""

    def __init__(self, binary, size, folder, port=None, is_byzantine=False, memory_limit=None):
        self.nodes, self.folder, self.port = range(1, size + 1), folder, port or random.randrange(20_000, 28_000)
        self.pids, self.sessions, self.idle = [], [], None
        self.has_reference_tables = b"replicas=all" in Path(binary).read_bytes()  # a baseline may lack them
        command = ["start"] if size == 1 else ["demo", f"--nodes={size}"]
        flags = []
        if can_disable_polling(binary):
            flags = ["--"] * (size > 1) + ["--digest-interval=0", "--timeout-scale=5",
                                           "-c", "aerolith.disabled_fast_paths=polling"]
        if is_byzantine:  # By default, all nodes would be members of one commit group.
            command.append("--replication=byzantine")
            flags.append(f"--commit-groups={size // 4}")
        if memory_limit:
            flags.append(f"--memory-limit={memory_limit}")
        with open(folder / "log", "w") as log:
            self.demo = subprocess.Popen([binary, *command, f"--data-dir={folder}/data", f"--port={self.port}", *flags],
                                         stdout=log, stderr=log)

    def close(self):
        for session in self.sessions:
            session.kill()
            session.wait()
        for pid in self.pids:  # The data is discarded, so skip the clean shutdown.
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        self.demo.terminate()
        self.demo.wait()

    def conninfo(self, node, layout="default"):
        return (f"host={self.folder}/data port={self.port + node - 1} user=postgres dbname=postgres "
                f"options=-csearch_path={layout}_tables")

    def connect(self):
        """Waits until all nodes have joined, and opens a session on each."""
        deadline = time.monotonic() + 120
        for node in self.nodes:
            psql = ["psql", "-XqAt", "-v", "ON_ERROR_STOP=1", self.conninfo(node)]
            while subprocess.run([*psql, "-c", "SELECT 1"], capture_output=True).returncode != 0:
                if self.demo.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"bench: node {node} did not start\n{(self.folder / 'log').read_text()}")
                time.sleep(0.3)
            self.sessions.append(subprocess.Popen(psql, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
            self.pids.append(self.demo.pid if len(self.nodes) == 1 else int(subprocess.check_output(
                ["pgrep", "-P", str(self.demo.pid), "-f", "--", f"--port.{self.port + node - 1}"])))
        self.settle(60, quiet_seconds=1.5)

    def sql(self, node, text):
        session, lines = self.sessions[node - 1], []
        print(f"{text};\n\\echo done", file=session.stdin, flush=True)
        while (line := session.stdout.readline()) != "done\n":
            if not line:
                sys.exit(f"bench: a statement failed on node {node}: {text[:100]}")
            lines.append(line)
        return "".join(lines).strip()

    def leader(self):
        return 1 if len(self.nodes) == 1 else int(self.sql(1, "SELECT node FROM aerolith.nodes WHERE is_leader"))

    def settle(self, timeout, quiet_seconds=3):
        """Waits until replicas and leaders stop moving. Returns False after `timeout` seconds."""
        start = changed = time.monotonic()
        before = None
        while time.monotonic() < changed + quiet_seconds:
            if (now := self.sql(1, ARRANGEMENT)) != before:
                before, changed = now, time.monotonic()
            if changed > start + timeout:
                return False
            time.sleep(0.3)
        return True

    def work_during(self, action):
        """Returns the duration of action(), and each node's CPU microseconds, frames, log entries and syncs, and the
        entries of the system group."""
        def counters():
            return [[float(value or 0) for value in line.split("|")] for line in self.sql(1, COUNTERS).splitlines()]

        def cpu():
            return [cpu_micros(pid) for pid in self.pids]

        counts, times, start = counters(), cpu(), time.monotonic()
        action()
        seconds = time.monotonic() - start
        return seconds, [[spent - times[i], *(new - old for new, old in zip(counted, counts[i]))]
                         for i, (spent, counted) in enumerate(zip(cpu(), counters()))]

    def measure_idle(self):
        """Measures the cost of reading the counters, and of one idle second."""
        self.idle = self.work_during(lambda: None)[1], self.work_during(lambda: time.sleep(1))[1]

    def net_work(self, action, count):
        """Returns the five figures of work_during(), each as a list by node, minus idle work and divided by `count`."""
        seconds, work = self.work_during(action)
        return zip(*([max(0, total - fixed - (second - fixed) * seconds) / count for total, fixed, second in zip(*node)]
                     for node in zip(work, *self.idle)))


def create_tables(cluster, layout):
    """Sharded tables are hashed, and have one shard per node. Those with a key are colocated.
    Default tables are too small to be split by size."""
    def options(more=""):
        return f"WITH (sharding = hash, shards = {len(cluster.nodes)}{more})" * (layout == "sharded")

    leader = cluster.leader()
    cluster.sql(leader, f"CREATE SCHEMA {layout}_tables; SET search_path = {layout}_tables")
    for table in "account", "teller", "branch", "watched":
        cluster.sql(leader, f"""
            CREATE TABLE {table} (id serial PRIMARY KEY, balance int)
                {options("" if table == "account" else ", colocated_with = account")};
            INSERT INTO {table} (balance) SELECT 0 FROM generate_series(1, {ROWS}); ANALYZE {table}""")
    cluster.sql(leader, f"CREATE TABLE history (account int, teller int, branch int, at timestamptz) {options()}")
    by_warehouse = options(", hash_columns = 1, colocated_with = account")
    cluster.sql(leader, f"""
        CREATE TABLE item (i int PRIMARY KEY, price numeric)
            {"WITH (replicas = 'all')" * (layout == "sharded" and cluster.has_reference_tables)};
        CREATE TABLE stock (w int, i int, quantity int, PRIMARY KEY (w, i)) {by_warehouse};
        CREATE TABLE district (w int, d int, next_order int, PRIMARY KEY (w, d)) {by_warehouse};
        CREATE TABLE customer_order (w int, d int, o int, PRIMARY KEY (w, d, o)) {by_warehouse};
        CREATE TABLE order_line (w int, d int, o int, n int, i int, PRIMARY KEY (w, d, o, n),
            FOREIGN KEY (w, d, o) REFERENCES customer_order, FOREIGN KEY (w, i) REFERENCES stock) {by_warehouse};
        INSERT INTO item SELECT i, 1 FROM generate_series(1, {ITEMS}) i;
        INSERT INTO stock SELECT w, i, 0 FROM generate_series(1, {WAREHOUSES}) w, item;
        INSERT INTO district SELECT w, d, 0 FROM generate_series(1, {WAREHOUSES}) w, generate_series(1, 10) d;
        ANALYZE item, stock, district""")


def measure_load(cluster, layout, load, clients, length):
    """Runs one round, and returns its figures per transaction in the order of print_loads()."""
    text, each = LOADS[load]
    script = cluster.folder / "script.sql"
    script.write_text(KEYS + text)
    each *= length

    def run(count):
        runs = [subprocess.Popen(["pgbench", "-n", "-Mprepared", "--max-tries=20", f"-c{clients}", f"-t{count}", f"-f{script}",
                                  cluster.conninfo(node, layout)], stdout=subprocess.DEVNULL) for node in cluster.nodes]
        if any([process.wait() for process in runs]):
            sys.exit(f"bench: pgbench failed: {layout}, {load}")

    def work_of(count):
        return list(cluster.net_work(lambda: run(count), each * clients * len(cluster.nodes)))

    # The difference of two runs leaves out connecting and planning, which grow with the number of nodes.
    run(STARTUP_TRANSACTIONS)
    startup, whole = work_of(STARTUP_TRANSACTIONS), work_of(STARTUP_TRANSACTIONS + each)
    cpu, frames, entries, syncs, system = ([max(0, a - b) for a, b in zip(*figure)] for figure in zip(whole, startup))
    busiest = max(cpu) or math.nan  # if background work has distorted the idle measurement
    return busiest, sum(cpu), statistics.mean(entries), statistics.mean(syncs), frames[cluster.leader() - 1], \
        system[0], *cpu


def measure_statement(cluster, layout, text):
    """Returns the frames that a node other than the leader sends and receives to run the statement."""
    node = max(set(cluster.nodes) - {cluster.leader()})
    cluster.sql(node, f"SET search_path = {layout}_tables")
    _, frames, *_ = cluster.net_work(lambda: cluster.sql(node, text), 1)
    return frames[node - 1]


def measure(build, binary, size, options, loads, statements, **settings):
    """Adds the figures of one cluster to loads[title][build, size] and statements[title][build, size]."""
    with tempfile.TemporaryDirectory(prefix="aerolith-bench.") as folder, \
            contextlib.closing(Cluster(binary, size, Path(folder), **settings)) as cluster:
        cluster.connect()
        for layout in options.layouts:
            print(f"measuring {build}, {size} nodes, {layout} tables", file=sys.stderr)
            create_tables(cluster, layout)
            if cluster.settle(35 if options.short else 300):
                cluster.measure_idle()
            else:  # Subtracting work that then ends would look like a speed-up.
                print(f"note: {build}, {size} nodes: the {layout} figures include moves of replicas or leaders")
            for load in options.loads:
                if "changefeed" in load:
                    cluster.sql(1, f"""CREATE CHANGEFEED FOR TABLE {layout}_tables.watched
                        INTO 'file://{folder}/{layout}' WITH (initial_scan = false)""")
                if "endorsed" in load:  # The table stays endorsed, so this load must be the last.
                    cluster.sql(1, f"ALTER TABLE {layout}_tables.account SET (endorsed)")
                rounds = [measure_load(cluster, layout, load, options.clients, 1 if options.short else 4)
                          for _ in range(1 if options.short else 5)]
                loads.setdefault(f"{layout}, {load}", {})[build, size] = sorted(rounds)[len(rounds) // 2]
            for name, text in STATEMENTS.items() if size > 1 else ():
                statements.setdefault(f"{layout}, {name}", {})[build, size] = measure_statement(cluster, layout, text)


def simulate(simulator):
    """Prints the results of the simulator's scale scenarios, and returns their main figures by caption."""
    print("\nsimulated clusters", flush=True)
    text = ""
    for arguments in ["--group-scale"], ["--group-load", "12", "48"]:
        run = subprocess.run([simulator, *arguments], stdout=subprocess.PIPE, text=True)
        print(run.stdout, end="", flush=True)
        run.check_returncode()
        text += run.stdout
    calls = {f"Calls to the system group: {load}": int(count) for load, count in re.findall(r"(.+): (\d+) calls", text)}
    return calls | {f"Busiest data node, 48 nodes over 12: {work}": float(ratio)
                    for ratio, work in re.findall(r"([\d.]+) for (messages|log bytes)", text)}


def speedups(clusters):
    """Returns the projected throughput of each cluster relative to the first."""
    reference = next(iter(clusters.values()))[0]
    return {cluster: reference / figures[0] for cluster, figures in clusters.items()}


def print_loads(loads):
    print(f"\n{'per transaction':22} busiest  all nodes  projected  relative  log entries  log syncs  frames at   system  CPU of each"
          f"\n{'':21} node, us         us    1,000/s               per node   per node     leader  entries  node, us")
    for title, clusters in loads.items():
        print(title)
        for (build, size), ratio in speedups(clusters).items():
            busiest, total, entries, syncs, frames, system, *cpu = clusters[build, size]
            print(f"  {f'{build}, {size} nodes':20}{busiest:8.1f}{total:11.0f}{1000 / busiest:11.1f}{ratio:9.2f}x"
                  f"{entries:13.2f}{syncs:11.2f}{frames:11.2f}{system:9.2f} ", *map(round, cpu))


def print_statements(statements):
    print(f"\n{'frames at a gateway that is not the leader':44}",
          *(f"{build:>9}, {size}" for build, size in next(iter(statements.values()))))
    for title, clusters in statements.items():
        print(f"{title:44}", *(f"{frames:12.0f}" for frames in clusters.values()))


def draw(loads, simulated, versions):
    """Returns an SVG picture with a column of bars for each main figure."""
    columns = {"Projected throughput, relative": speedups,
               "Log entries per node": lambda clusters: {key: row[2] for key, row in clusters.items()},
               "Frames at the leader": lambda clusters: {key: row[4] for key, row in clusters.items()}}
    marks, y = [], 0
    for column, (heading, values_of) in enumerate(columns.items()):
        x, y = 170 + column * 240, 20
        largest = max(1, *(value for clusters in loads.values() for value in values_of(clusters).values()))
        marks.append(label(x, y, heading, weight="bold"))
        for title, clusters in loads.items():
            y += 26
            if column == 0:
                marks.append(label(8, y, title, weight="bold"))
            for (build, size), value in values_of(clusters).items():
                y += 18
                width, color = 170 * value / largest, TEXT if build == "baseline" else WIN
                marks += [f'<rect x="{x}" y="{y - 11}" width="{width:.1f}" height="13" fill="{color}"/>',
                          label(x + width + 6, y, f"{value:.2f}", color=color)]
                if column == 0:
                    marks.append(label(20, y, f"{build}, {size} nodes"))
    y += 12
    for caption, value in simulated.items():
        y += 18
        marks += [label(8, y, f"{caption} (simulated)"), label(416 + 60 * value, y, f"{value:g}", color=WIN),
                  f'<rect x="410" y="{y - 11}" width="{60 * value:.1f}" height="13" fill="{WIN}"/>']
    for note in ["Counts are per transaction. Projected throughput is 1 / CPU time of the busiest node.", *versions]:
        y += 22
        marks.append(label(8, y, note))
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="880" height="{y + 12}" font-family="sans-serif" '
                      'font-size="13" role="img">', "<title>Work per node by cluster size</title>", *marks, "</svg>\n"])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("baseline", nargs="?", help="an earlier binary to compare with")
    parser.add_argument("--short", action="store_true", help="run one short round instead of five long ones")
    parser.add_argument("--nodes", type=int, nargs="+", default=[3, 9, 1], choices=[1, *range(3, 10)],
                        help="cluster sizes; the first is the reference")
    parser.add_argument("--simulator", help="the path of transaction_sim, for the simulated figures")
    parser.add_argument("--layouts", nargs="+", default=LAYOUTS, choices=LAYOUTS, help="kinds of tables")
    parser.add_argument("--loads", nargs="+", default=list(LOADS)[:-1], choices=LOADS)
    parser.add_argument("--clients", type=int, default=16, help="clients per node")
    parser.add_argument("--plot", type=Path, default=Path("build/bench/scale-out.svg"), help="file for the picture")
    options = parser.parse_intermixed_args()
    builds = {name: path for name, path in (("baseline", options.baseline), ("current", options.binary)) if path}
    versions = [f"{name}: {subprocess.check_output([path, 'version'], text=True).splitlines()[0]}"
                for name, path in builds.items()]
    print(*versions, f"{options.clients} clients per node, {ROWS:,} rows per table", sep="\n")
    if not all(map(can_disable_polling, builds.values())):
        print("note: the baseline's CPU times include busy polling, unless it was built with polling periods of 0")
    loads, statements = {}, {}
    for size in options.nodes:
        for build, binary in builds.items():
            if build == "current" or size <= 3 or size == options.nodes[0]:
                measure(build, binary, size, options, loads, statements)
    print_loads(loads)
    if statements:
        print_statements(statements)
    simulated = simulate(options.simulator) if options.simulator else {}
    options.plot.parent.mkdir(parents=True, exist_ok=True)
    options.plot.write_text(draw(loads, simulated, versions), encoding="utf-8")
    print(f"\nplot: {options.plot}")


if __name__ == "__main__":
    main()

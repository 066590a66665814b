"""Measures the messages and the CPU time of idle clusters on this machine, and how long a failover takes.

    bench/idle.sh BINARY [NODES ...]

Each cluster has a hash-sharded table over all of its commit groups, and its nodes are in three zones. At the end, one
zone is killed, and the table must still be complete and accept writes. AEROLITH_IDLE_SHARDS adds empty tables with that
many shards in total.
"""
import os
import signal
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests" / "replication"))

import psycopg2
from scale_out import cpu_micros
from servers import Cluster, equal

ROWS, SHARDS, SECONDS = 3000, 48, 40
SENT = """SELECT sum(value) FILTER (WHERE name = 'peer_frames_sent'), sum(value) FILTER (WHERE name = 'peer_bytes_sent')
    FROM aerolith.node_metrics GROUP BY node ORDER BY node"""


class ZonedCluster(Cluster):
    def settings_of(self, number):
        return [f"label zone=z{number % 3}"]


def create_table(cluster):
    first = cluster.nodes[0]
    first.wait_for("""SELECT 1 FROM aerolith.group_health WHERE state <> 'healthy'
        OR (SELECT count(DISTINCT voter % 3) FROM unnest(voters) voter) < 3""", [])
    first.sql(f"CREATE TABLE t (id int PRIMARY KEY, n int) WITH (sharding = hash, shards = {SHARDS})",
              f"INSERT INTO t SELECT generate_series(1, {ROWS}), 0")
    for table in range(int(os.environ.get("AEROLITH_IDLE_SHARDS", 0)) // 10_000):
        first.sql(f"CREATE TABLE empty{table} (id int PRIMARY KEY) WITH (sharding = hash, shards = 10000)")
    first.wait_for("SELECT count(*) FROM aerolith.row_places WHERE state <> 'complete'", 0)
    time.sleep(15)  # for the leader balancer


def sample(cluster):
    """Returns the frames and bytes that each node has sent, its CPU seconds, and the time."""
    sent = cluster.nodes[0].sql(SENT)
    equal(len(sent), len(cluster.nodes))
    return [(*map(int, counts), cpu_micros(node.process.pid) / 1e6, time.monotonic())
            for counts, node in zip(sent, cluster.nodes)]


def seconds_until_update(node):
    began = time.monotonic()
    while True:
        try:
            node.sql("UPDATE t SET n = n + 1 WHERE id <= 200")
            return time.monotonic() - began
        except psycopg2.Error:
            assert time.monotonic() - began < 120, "the cluster has not recovered"


def time_failovers(cluster, rounds=5):
    """Returns the median time without writes after the system group's leader hangs."""
    times = []
    for _ in range(rounds):
        leader = cluster.leader()
        survivor = next(node for node in cluster.nodes if node is not leader)
        seconds_until_update(survivor)
        os.kill(leader.process.pid, signal.SIGSTOP)
        times.append(seconds_until_update(survivor))
        os.kill(leader.process.pid, signal.SIGCONT)
        time.sleep(4)
    return statistics.median(times)


def measure(size):
    cluster = ZonedCluster(size, "--cache-size=16MB", timeout_scale=1 if size < 12 else 10)
    create_table(cluster)
    before = sample(cluster)
    time.sleep(SECONDS)
    rates = [[(end - start) / (last[3] - first[3]) for start, end in zip(first[:3], last)]
             for first, last in zip(before, sample(cluster))]
    frames, sizes, cpu = zip(*rates)
    print(f"{size:5} {sum(frames):10.0f} {statistics.mean(frames):10.0f} {max(frames):10.0f}"
          f" {statistics.mean(sizes) / 1000:10.1f} {statistics.mean(cpu):10.1%}", end="", flush=True)
    print(f" {time_failovers(cluster):8.2f} s" if size < 12 else f" {'-':>10}", end="", flush=True)
    for number, node in enumerate(cluster.nodes, 1):
        if number % 3 == 0:
            node.kill()
    print(f" {seconds_until_update(cluster.nodes[0]):8.2f} s", flush=True)
    equal(cluster.nodes[0].value("SELECT count(*) FROM t"), ROWS)
    cluster.kill()


if __name__ == "__main__":
    print("nodes   frames/s   per node    busiest  kB/s/node   CPU/node   failover  zone loss")
    for nodes in sys.argv[2:] or (3, 6, 9):
        measure(int(nodes))

"""Measures the round trips, the traffic and the CPU time of application workloads on a cluster on this machine.

The tables have no options, and are split into four shards. The one client is connected to a node that leads no group.
Round trips are the time that a delay on the links between the nodes adds to a workload. CPU time and traffic are those
of all nodes, minus the idle cluster's. PostgreSQL, without a standby, supplies the CPU time to compare with.
"""
import argparse
import itertools
import os
import random
import re
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests" / "replication"))

import link_delay
import servers
from cluster_workloads import SCHEMA, SPLIT_TABLES, WORKLOADS
from libpq_pipeline import run_pipeline
from scale_out import cpu_micros

ROUND_TRIP_SECONDS = 0.02
RUNS, DELAYED_RUNS, SECONDS = 40, 3, 1


class DelayedCluster(servers.Cluster):
    def __init__(self, binary, size):
        servers.BINARY = os.path.abspath(binary)
        servers.Node.process_options = {"env": os.environ | {"LD_PRELOAD": link_delay.build_library(servers.WORK)}}
        super().__init__(size, "--digest-interval=0", "-c", "aerolith.disabled_fast_paths=polling")

    def settings_of(self, number):
        if number == 1:
            self.links = link_delay.DelayedLinks([int(each.split(":")[1]) for each in self.addresses.values()])
        return []

    def load(self):
        if len(self.nodes) % 3 == 0 and len(self.nodes) > 3:
            self.wait_for("""SELECT count(*), count(DISTINCT node), bool_and(role = 'voter') FROM aerolith.replicas
                WHERE consensus_group > 1""", [(len(self.nodes), len(self.nodes), True)])
        self.leader().sql(SCHEMA)
        for table in SPLIT_TABLES:
            self.leader().sql(f"ALTER TABLE {table} SPLIT INTO 4")
        self.leader().sql("ANALYZE")
        self.wait_for("SELECT count(*) FROM aerolith.row_places WHERE state <> 'complete'", 0)
        time.sleep(15)  # for the leader balancer

    def gateway(self):
        """Returns a node that leads no group and, if possible, is no member of the group in which tables start."""
        leaders = {leader for leader, in self.sql("SELECT leader FROM aerolith.shards")}
        first_group = {node for node, in self.sql("SELECT node FROM aerolith.replicas WHERE consensus_group = 2")}
        return self.nodes[min(self.addresses, key=lambda node: (node in leaders, node in first_group)) - 1]


class Client:
    def __init__(self, server, name):
        self.cursor, self.workload, self.numbers = server.connect().cursor(), WORKLOADS[name], itertools.count()
        random.seed(name)

    def run(self):
        """Runs the workload once, and returns its duration in seconds."""
        statements, began = self.workload.statements(next(self.numbers)), time.monotonic()
        for statement in statements:
            if isinstance(statement, str):
                self.cursor.execute(statement)
            else:
                assert len(outcomes := run_pipeline(self.cursor.connection, statement)) == len(statement), outcomes[-1]
        return time.monotonic() - began

    def repeat(self):
        """Returns the durations of RUNS runs, or of as many as take SECONDS."""
        durations = []
        while len(durations) < RUNS and sum(durations) < SECONDS:
            durations.append(self.run())
        return durations


def measure_postgres(names):
    """Returns the CPU microseconds of each workload."""
    postgres, results = servers.Postgres(fsync="on", max_parallel_workers_per_gather=0), {}
    postgres.sql(SCHEMA, "VACUUM ANALYZE")
    for name in names:
        client = Client(postgres, name)
        client.run()
        backend = client.cursor.connection.get_backend_pid()
        before, runs = cpu_micros(backend), len(client.repeat())
        results[name] = (cpu_micros(backend) - before) / runs
    postgres.kill()
    return results


def measure_cluster(binary, size, names):
    """Returns the round trips, the CPU microseconds and the bytes of each workload."""
    cluster, results = DelayedCluster(binary, size), {}
    cluster.load()

    def work_during(action):
        def counters():
            return time.monotonic(), sum(cpu_micros(node.process.pid) for node in cluster.nodes), cluster.links.bytes.value
        before, result = counters(), action()
        return result, *(after - then for after, then in zip(counters(), before))

    _, idle_seconds, *idle = work_during(lambda: time.sleep(3))
    for name in names:
        client = Client(cluster.gateway(), name)
        client.run()
        client.run()
        durations, seconds, *work = work_during(client.repeat)
        cluster.links.one_way.value = ROUND_TRIP_SECONDS / 2
        delayed = statistics.median(client.run() for _ in range(DELAYED_RUNS))
        cluster.links.one_way.value = 0
        results[name] = (max(1, (delayed - statistics.median(durations)) / cluster.links.mean_round_trip()),
                         *(max(1, total - rest * seconds / idle_seconds) / len(durations) for total, rest in zip(work, idle)))
    cluster.kill()
    cluster.links.process.kill()
    return results


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binaries", nargs="+", help="the server, and optionally a baseline")
    parser.add_argument("--nodes", type=int, default=6)
    parser.add_argument("--only", default="", help="a regular expression for the names of the workloads")
    options = parser.parse_args()
    names = [name for name in WORKLOADS if re.search(options.only, name)]
    postgres = measure_postgres(names)
    results = [measure_cluster(binary, options.nodes, names) for binary in options.binaries]
    print(f"{options.nodes} nodes; the columns of a baseline are on the right")
    print(f"{'workload':26}{'needed':>7}{'PG ms':>8}" + f" |{'trips':>7}{'CPU ms':>8}{'kB':>8}" * len(results))
    for name in names:
        print(f"{name:26}{WORKLOADS[name].needed:7}{postgres[name] / 1000:8.2f}" + "".join(
            f" |{trips:7.1f}{cpu / 1000:8.2f}{size / 1000:8.1f}" for trips, cpu, size in (each[name] for each in results)))
    for binary, each in zip(options.binaries, results):
        trips = [each[name][0] / WORKLOADS[name].needed for name in names]
        cpu = statistics.geometric_mean(each[name][1] / postgres[name] for name in names)
        print(f"{binary}: {statistics.geometric_mean(trips):.2f} times the needed round trips, "
              f"{sum(ratio > 5 for ratio in trips)} of {len(names)} workloads over 5 times; {cpu:.1f} times PostgreSQL's CPU time")


if __name__ == "__main__":
    main()

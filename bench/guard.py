#!/usr/bin/python3 -B
"""Compares the CPU time of two server binaries, and exits with 1 if the first needs more than the baseline.
README.md describes the method."""
import argparse
import collections
import contextlib
import itertools
import math
import os
import random
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from guard_workloads import WORKLOADS, tpch_folder
from scale_out import Cluster, can_disable_polling, cpu_micros

SYSTEM_GROUP = 1
WARM_UP_BLOCKS = 2
# A workload is a suspect while each pair of servers has shown a ratio above this.
SUSPECT_RATIO = 1.05
CONFIRMATIONS = 2
# The whole confidence interval must be above this ratio, because two processes of one binary differ too.
FLOOR = 1.03
CONFIDENCE = 0.99
BASELINE_HINT = """Build the baseline from an earlier commit, for example:
    git worktree add ../baseline COMMIT
    ../baseline/dev build aerolith
    ./dev bench guard ../baseline/build/release/aerolith"""

Estimate = collections.namedtuple("Estimate", "ratio low high")
Block = collections.namedtuple("Block", "log_ratio baseline_micros current_micros")


def estimate(blocks):
    """Returns the Hodges-Lehmann estimate of the ratio, with the interval of Wilcoxon's signed-rank test in its normal
    approximation (Hollander and Wolfe, Nonparametric Statistical Methods, 3.2 and 3.3)."""
    n = len(blocks)
    means = sorted((a.log_ratio + b.log_ratio) / 2 for a, b in itertools.combinations_with_replacement(blocks, 2))
    z = statistics.NormalDist().inv_cdf((1 + CONFIDENCE) / 2)
    outside = max(0, int(len(means) / 2 - z * math.sqrt(n * (n + 1) * (2 * n + 1) / 24)) - 1)
    return Estimate(*map(math.exp, (statistics.median(means), means[outside], means[-1 - outside])))


def free_ports(size):
    """Returns a first client port for `aerolith demo`, below the ports of the tests."""
    while True:
        first = random.randrange(10_000, 14_000, 200)
        with contextlib.suppress(OSError):
            for node, offset in itertools.product(range(size), (0, 100, 4000)):
                socket.create_server(("127.0.0.1", first + offset + node)).close()
            return first


class Side(Cluster):
    """The servers of one binary."""

    def __init__(self, binary, size, folder):
        super().__init__(binary, size, folder, free_ports(size))
        self.loaded, self.charged, self.roles = set(), 0, {"leader": 1}

    def signal(self, number):
        for pid in self.pids:
            os.kill(pid, number)

    def prepare(self, workload):
        self.sql(1, f"SET search_path = {workload.data.__name__}_tables")
        if workload.data not in self.loaded:
            self.loaded.add(workload.data)
            workload.data(self)
            self.sql(1, "CHECKPOINT")
            if len(self.nodes) > 1:
                self.settle(60)
        self.place_leaders()

    def place_leaders(self):
        """Gives each Raft group a leader of its own, and chooses the nodes for the clients. The members of a
        commit group depend on the order in which the nodes joined, so nodes are chosen by role, not by number."""
        if len(self.nodes) == 1:
            return
        voters = collections.defaultdict(set)
        for line in self.sql(1, "SELECT consensus_group, node FROM aerolith.replicas WHERE role = 'voter'").split():
            group, node = map(int, line.split("|"))
            voters[group].add(node)
        leaders = {group: max(nodes & voters[SYSTEM_GROUP]) for group, nodes in voters.items()}
        leaders[SYSTEM_GROUP] = min(voters[max(voters)] & voters[SYSTEM_GROUP])
        for group, node in sorted(leaders.items()):
            if not any(self.sql(1, f"SELECT aerolith.transfer_leadership({group}, {node})") == "t" for _ in range(5)):
                sys.exit(f"bench: cannot make node {node} the leader of group {group}")
        # New tables start in the first commit group, if there is one.
        group = min(set(voters) - {SYSTEM_GROUP}, default=SYSTEM_GROUP)
        self.roles = {"leader": leaders[group], "follower": min(voters[group] - {leaders[group]})}

    def turn(self, step, number):
        """Runs a step while the other side is stopped, and returns the CPU microseconds since the previous turn.
        Background work that a turn leaves unfinished is thus charged to the next turn of the same side."""
        self.signal(signal.SIGCONT)
        step(self, number)
        self.signal(signal.SIGSTOP)
        before, self.charged = self.charged, sum(map(cpu_micros, self.pids))
        return self.charged - before


def run_block(sides, workload, number):
    """Runs each step on both sides in the order ABBA or BAAB, which cancels a linear drift of the machine's speed.
    The steps have equal weight in the ratio."""
    costs = []
    for step in workload.steps:
        first = random.randrange(2)
        cost = [0, 0]
        for side, repetition in (first, 0), (1 - first, 0), (1 - first, 1), (first, 1):
            cost[side] += sides[side].turn(step, 2 * number + repetition) / 2
        costs.append(cost)
    return Block(statistics.mean(math.log(current / baseline) for baseline, current in costs), *map(sum, zip(*costs)))


def measure(binaries, names):
    """Starts new servers for each cluster size, and yields the name and the blocks of each workload."""
    # The CPU time that the kernel spends on a shared disk varies with the other users of the disk.
    memory = "/dev/shm" if os.path.isdir("/dev/shm") and shutil.disk_usage("/dev/shm").free > 4 << 30 else None
    for size, group in itertools.groupby(names, lambda name: WORKLOADS[name].nodes):
        with contextlib.ExitStack() as stack:
            sides = [None, None]
            for side in random.sample(range(2), 2):
                folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="aerolith-guard.", dir=memory)))
                sides[side] = stack.enter_context(contextlib.closing(Side(binaries[side], size, folder)))
                sides[side].connect()
            for name in group:
                workload = WORKLOADS[name]
                for side in random.sample(sides, 2):
                    side.prepare(workload)
                for side in sides:
                    side.signal(signal.SIGSTOP)
                blocks = [run_block(sides, workload, number) for number in range(WARM_UP_BLOCKS + workload.blocks)]
                for side in sides:
                    side.signal(signal.SIGCONT)
                yield name, blocks[WARM_UP_BLOCKS:]


def print_row(name, blocks, remark=""):
    ratio, low, high = estimate(blocks)
    _, baseline, current = (statistics.median(column) for column in zip(*blocks))
    print(f"{name:16}{WORKLOADS[name].nodes:6}{baseline / 1000:14.1f}{current / 1000:13.1f}{ratio:8.3f}"
          f"{low:8.3f} to {high:.3f}  {remark}".rstrip(), flush=True)


def compare(binaries, names):
    """Prints the table, and returns the names of the workloads that are worse and of those that remain undecided."""
    print(f"\n{'workload':16}{'nodes':>6}{'baseline, ms':>14}{'current, ms':>13}{'ratio':>8}   {CONFIDENCE:.0%} interval")
    # The first measurement selects the suspects, which biases it upwards. Only the confirmations decide.
    suspects, confirmations = names, collections.defaultdict(list)
    for attempt in range(1 + CONFIRMATIONS):
        if attempt > 0 and suspects:
            print(f"\nthe suspects on new servers, {attempt} of {CONFIRMATIONS}")
        measured, suspects = measure(binaries, suspects), []
        with contextlib.closing(measured):
            for name, blocks in measured:
                if estimate(blocks).ratio > SUSPECT_RATIO:
                    suspects.append(name)
                if attempt > 0:
                    confirmations[name] += blocks
                print_row(name, blocks, "suspect" * (name in suspects))
    worse = [name for name in suspects if estimate(confirmations[name]).low > FLOOR]
    if suspects:
        print("\nthe confirmations together")
    for name in suspects:
        print_row(name, confirmations[name], "WORSE" if name in worse else "undecided")
    return worse, [name for name in suspects if name not in worse]


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, epilog=f"workloads: {' '.join(WORKLOADS)}")
    parser.add_argument("binary")
    parser.add_argument("baseline", nargs="?", help="an earlier binary of the same build type")
    parser.add_argument("workloads", nargs="*", help="the workloads to run; by default all")
    parser.add_argument("--check-arguments", action="store_true", help="exit before the first binary is needed")
    options = parser.parse_args()
    if not options.baseline:
        sys.exit(f"bench: the guard needs a baseline binary to compare with.\n{BASELINE_HINT}")
    for path in [options.baseline] + [options.binary] * (not options.check_arguments):
        if not (os.path.isfile(path) and os.access(path, os.X_OK)):
            sys.exit(f"bench: {os.path.abspath(path)} is not an executable file.\n{BASELINE_HINT}")
        if not can_disable_polling(path):
            sys.exit(f"bench: cannot measure {path}: it lacks aerolith.disabled_fast_paths, so its busy polling would "
                     "count as work. Use a later commit.")
    if unknown := set(options.workloads) - set(WORKLOADS):
        sys.exit(f"bench: there is no workload {min(unknown)}. The workloads are: {' '.join(WORKLOADS)}")
    return options


def main():
    options = parse_arguments()
    if options.check_arguments:
        return
    # Stopped servers must not outlive the guard.
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda *_: sys.exit("bench: interrupted"))
    # Variables such as AEROLITH_DEBUG_ASSERTS change the work of a server, and a baseline may ignore them.
    for name in [name for name in os.environ if name.startswith("AEROLITH_")]:
        del os.environ[name]
    os.environ["AEROLITH_HTTP_PORT"] = "0"  # Only one standalone node could have the default port.

    start, binaries = time.monotonic(), [os.path.abspath(path) for path in (options.baseline, options.binary)]
    for title, path in zip(("baseline", "current"), binaries):
        print(f"{title}: {subprocess.check_output([path, 'version'], text=True).splitlines()[0]}", flush=True)
    names = [name for name in WORKLOADS if name in (options.workloads or WORKLOADS)]
    if "tpch" in names and not tpch_folder():
        if options.workloads:
            sys.exit("bench: cannot generate the data of TPC-H: micromamba is not in PATH")
        print("TPC-H is left out: it needs micromamba.")
        names.remove("tpch")
    worse, undecided = compare(binaries, names)
    print(f"\n{len(names)} workloads in {time.monotonic() - start:.0f} s")
    if undecided:
        print(f"too noisy to decide; repeat on a quieter machine: {' '.join(undecided)}")
    print(f"WORSE than the baseline: {' '.join(worse)}" if worse else "no workload is worse by more than the noise")
    sys.exit(1 if worse else 0)


if __name__ == "__main__":
    main()

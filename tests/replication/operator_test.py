"""Runs random operator commands under load, and obeys each message literally. All acknowledged rows must stay readable.

AEROLITH_SEED and AEROLITH_OPERATOR_STEPS choose the sequence. AEROLITH_OPERATOR_SECONDS continues it for that long, and
AEROLITH_OPERATOR_MEGABYTES adds a table of that size, so that the groups take long to copy.
AEROLITH_OPERATOR_ACTIONS lists the methods of Operator to choose from, separated by commas.
"""
import itertools
import os
import random
import re
import shutil
import subprocess
import threading
import time

import psycopg2

from servers import BINARY, WORK, Cluster, Database, Node, equal, is_failover_error, run_tests, spawn, wait_until

SEED = int(os.environ.get("AEROLITH_SEED", 1))
STEPS = int(os.environ.get("AEROLITH_OPERATOR_STEPS", 12))
SECONDS = int(os.environ.get("AEROLITH_OPERATOR_SECONDS", 0))
MEGABYTES = int(os.environ.get("AEROLITH_OPERATOR_MEGABYTES", 0))
ACTIONS = os.environ.get("AEROLITH_OPERATOR_ACTIONS", "add,add,decommission,decommission,stop,crash,outage,start")
TIMEOUT_SCALE, MAX_NODES = 3, 7
OBEY_AFTER_SECONDS = 5  # Until then, a command can show that it does not need the help it asks for.
TABLES = {"plain": "", "hashed": "WITH (sharding = hash, shards = 4)", "pair": "WITH (replicas = 2)"}
BULK = "SELECT count(*), sum(hashtext(v)) FROM bulk"


class Operator:
    """Knows the cluster only through the commands of `aerolith cluster`."""

    def __init__(self, cluster):
        self.cluster, self.random = cluster, random.Random(SEED)
        self.members = dict(enumerate(cluster.nodes, 1))
        self.acknowledged, self.is_done, self.failure = set(), False, None

    def running(self):
        return [number for number, node in list(self.members.items()) if node.process]

    def database(self):
        return Database([self.cluster.nodes[number - 1].port for number in self.running()])

    def command(self, *arguments):
        """Sends the command to a random node, and returns its output."""
        node = self.members[self.random.choice(self.running())]
        process = spawn(BINARY, "cluster", *arguments, "--host", WORK, "--port", node.port,
                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

        last_line = b""

        def await_output():
            nonlocal last_line
            try:
                return process.communicate(timeout=OBEY_AFTER_SECONDS)[0]
            except subprocess.TimeoutExpired as slow:
                last_line = (slow.output or b"").strip().rpartition(b"\n")[2]
                if b"so start or remove node" in last_line:
                    print("  starting the nodes that", *arguments, "waits for", flush=True)
                    self.start()

        output = wait_until(await_output, lambda: f"the end of {arguments}, which last printed {last_line}")
        print(" ", *arguments, "->", output.strip().splitlines()[-1 if arguments[0] == "status" else 0], flush=True)
        return output

    def await_absence(self, number):
        """An operator is slower than the nodes are to notice a closed connection."""
        for other in self.running():
            self.members[other].wait_for(f"SELECT count(*) FROM aerolith.nodes WHERE node = {number} AND connected", 0)

    def add(self):
        if len(self.members) < MAX_NODES:
            node = self.cluster.add_node(f"--timeout-scale={TIMEOUT_SCALE}")
            wait_until(node.answers, "the new node")
            self.members[len(self.cluster.nodes)] = node

    def decommission(self, number=None):
        number = number or self.random.choice(list(self.members))
        while "Repeat the command" in (output := self.command("decommission", "--node", number)):
            pass
        if "delete its data directory" in output:
            node = self.members.pop(number)
            for group, in self.database().sql(f"SELECT consensus_group FROM aerolith.replicas WHERE node = {number} AND role = 'voter'"):
                # A vacant group has no rows, and is abandoned if it is down.
                equal(self.database().sql(f"SELECT * FROM aerolith.group_health WHERE consensus_group = {group} AND state <> 'vacant'"), [])
            node.kill()
            shutil.rmtree(node.data)

    def stop(self):
        number = self.random.choice(self.running())
        if "can be stopped now" in self.command("check-stop", number):
            self.members[number].stop()
            self.await_absence(number)

    def tolerance(self):
        found = re.search(r"stays available if no more than (\d+)", self.command("status"))
        return int(found[1]) if found else 0

    def kill(self, count):
        victims = self.random.sample(self.running(), count)
        print("  kill", victims, flush=True)
        for number in victims:
            self.members[number].kill()
        for number in victims:
            self.await_absence(number)
        return victims

    def crash(self):
        self.kill(self.tolerance())

    def outage(self):
        """Two nodes fail, which can stop a group. The operator tries to remove one, and then the other loses its disk."""
        if len(self.running()) < max(len(self.members), 5) or not self.tolerance():
            return
        intact, lost = self.kill(2)
        self.decommission(intact)
        if not self.members[lost].process:
            print("  lose", lost, flush=True)
            shutil.rmtree(self.members.pop(lost).data)
            self.start()
            wait_until(lambda: "has left the cluster" in self.command("decommission", "--node", lost), f"the removal of {lost}")

    def start(self):
        for node in self.members.values():
            if not node.process:
                node.start()

    def write(self):
        for key in itertools.count():
            if self.is_done:
                return
            try:
                self.database().sql(";".join(f"INSERT INTO {table} VALUES ({key})" for table in TABLES) + ";SELECT 1",
                                    "SELECT pg_sleep(0.05)")
                self.acknowledged.add(key)
            except psycopg2.Error as error:
                if not is_failover_error(error):
                    self.failure = error
                    return

    def check_rows(self, database):
        keys = sorted(self.acknowledged.copy())
        for table in TABLES:
            database.wait_for(f"SELECT count(*) FROM {table} WHERE id = ANY ('{{{str(keys)[1:-1]}}}')", len(keys))


def test_an_obedient_operator_loses_nothing(cluster):
    print("seed", SEED)
    for table, options in TABLES.items():
        cluster.wait_for(f"CREATE TABLE IF NOT EXISTS {table} (id int PRIMARY KEY) {options}", [])
    cluster.wait_for("CREATE TABLE IF NOT EXISTS bulk (id int PRIMARY KEY, v text) WITH (sharding = hash, shards = 8)", [])
    for first in range(0, MEGABYTES * 1000, 5000):
        cluster.wait_for(f"""INSERT INTO bulk SELECT n, (SELECT string_agg(md5((32 * n + part)::text), '')
            FROM generate_series(1, 32) part) FROM generate_series({first}, {first + 4999}) n ON CONFLICT DO NOTHING""", [])
    bulk = cluster.sql(BULK)
    operator, end = Operator(cluster), time.monotonic() + SECONDS
    writer = threading.Thread(target=operator.write, daemon=True)
    writer.start()
    actions = [getattr(operator, name) for name in ACTIONS.split(",")]
    for step in itertools.takewhile(lambda step: step < STEPS or time.monotonic() < end, itertools.count()):
        action = operator.random.choice(actions)
        print(step, action.__name__, "with", operator.running(), "of", list(operator.members), flush=True)
        action()
        written = len(operator.acknowledged)
        wait_until(lambda: operator.failure or len(operator.acknowledged) > written + 1, "a write")
        equal(operator.failure, None)
        operator.check_rows(operator.database())
    operator.is_done = True
    writer.join()
    operator.database().sql(f"BACKUP CLUSTER TO 'file://{WORK}/backup'")
    restored = Node()
    restored.sql(f"RESTORE CLUSTER FROM 'file://{WORK}/backup'")
    operator.check_rows(restored)
    equal(restored.sql(BULK), bulk)


run_tests(Cluster(6, timeout_scale=TIMEOUT_SCALE))

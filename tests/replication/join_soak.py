"""`./dev soak join`: nodes that find each other by name. Needs user namespaces, for a private /etc/hosts."""

import itertools
import os
import random
import shutil
import subprocess
import time

from joining import JoiningNode, await_members
from servers import BINARY, PG_BIN, WORK, equal, free_port, run, run_tests, spawn, wait_until

HOSTS, PORT = WORK / "hosts", free_port()
_ip_addresses = (f"127.1.{third}.{fourth}" for third, fourth in itertools.product(range(256), range(1, 255)))
_names = {}


class Pod(JoiningNode):
    """A node with a name of its own, which is also one of the addresses of the name `db`."""

    prefix = ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', HOSTS]

    def run(self):
        """Starts the node at a new IP address, which its names do not have before publish()."""
        self.address = f"{next(_ip_addresses)}:{PORT}"
        return self.join(f"db:{PORT}", "--expect=3", f"--advertise={self.data.name}:{PORT}")

    def publish(self, is_listed=True):
        _names[self.data.name] = is_listed and self.address.split(":")[0]
        HOSTS.write_text("".join(f"{ip} {name}\n{ip} db\n" for name, ip in _names.items() if ip))

    def delete(self):
        self.kill()
        self.publish(False)
        shutil.rmtree(self.data)
        self.log.unlink()


def start_pods(count):
    pods = [Pod() for _ in range(count)]
    for pod in pods:
        pod.run()
    for pod in random.sample(pods, count):
        time.sleep(random.choice([0, 0, 0.05, 0.3]))  # The delay is an input of the test.
        pod.publish()
    return pods


def test_nodes_that_start_at_once_form_one_cluster():
    for round_ in range(int(os.environ.get("AEROLITH_ROUNDS", 50))):
        for count in (3, 5) if round_ % 10 == 9 else (3,):
            pods = start_pods(count)
            await_members(pods)
            equal(sum("founded cluster" in pod.log.read_text() for pod in pods), 1)
            for pod in pods:
                pod.delete()


def test_nodes_that_are_killed_while_they_join_form_one_cluster():
    for _ in range(int(os.environ.get("AEROLITH_ROUNDS", 50)) // 5 + 1):
        pods = start_pods(3)
        for pod in random.choices(pods, k=8):
            time.sleep(random.uniform(0, 0.35))  # The delay is an input of the test.
            pod.kill()
            pod.run().publish()
        await_members(pods)
        equal(sorted(pod.number for pod in pods), [1, 2, 3])
        for pod in pods:
            pod.delete()


class Pgbench:
    """Runs pgbench on one node during a `with` block. No client may fail, and every reported commit must be stored."""

    def __init__(self, pod):
        self.pod = pod

    def _commits(self):
        return self.pod.value("SELECT count(*) FROM pgbench_history")

    def __enter__(self):
        self.before = self._commits()
        self.process = spawn(PG_BIN / "pgbench", "-n", "-c2", "-R30", "-T3600", "--max-tries=100", self.pod.conninfo,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        wait_until(lambda: self._commits() > self.before, "pgbench to commit")

    def __exit__(self, failed, *_):
        if failed:
            return self.process.kill()
        seen = self._commits()
        wait_until(lambda: self.process.poll() is not None or self._commits() > seen, "pgbench to commit")
        self.process.send_signal(14)  # SIGALRM is how -T ends a run.
        output = self.process.communicate()[0]
        assert self.process.returncode == 0, output
        equal(self._commits() - self.before, int(output.split("actually processed: ")[1].split()[0]))
        difference = "SELECT sum(abalance) - (SELECT sum(delta) FROM pgbench_history) FROM pgbench_accounts"
        equal(self.pod.value(difference), 0)


def cluster_command(pod, *words):
    return [BINARY, "cluster", *map(str, words), "--host", WORK, "--port", str(pod.port)]


def test_growth_shrinking_and_new_addresses_under_load():
    pods = start_pods(3)
    await_members(pods)
    run(PG_BIN / "pgbench", "-i", "-IdtGp", pods[0].conninfo)
    with Pgbench(pods[0]):
        added = start_pods(3)
        await_members(pods + added)
        for pod in added:
            run(*cluster_command(pods[0], "decommission", pod.number))
            pod.delete()
        await_members(pods)
    for pod, other in zip(pods, pods[1:] + pods):
        with Pgbench(other):
            check = cluster_command(other, "check-stop", pod.number)
            wait_until(lambda: subprocess.run(check, capture_output=True).returncode == 0, "check-stop")
            pod.stop()
            pod.run().publish()
            await_members(pods)
    commits = pods[0].value("SELECT count(*) FROM pgbench_history")
    for pod in pods:
        pod.kill()
    for pod in pods:
        pod.run().publish()
    await_members(pods)
    equal(pods[2].value("SELECT count(*) FROM pgbench_history"), commits)


HOSTS.touch()
run_tests()

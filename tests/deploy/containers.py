"""Runs the image with crun: a bridge, a DNS server, and a network namespace for each container."""
import copy
import itertools
import json
import os
import signal
import subprocess
import tempfile
import threading
import time
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
GATEWAY = "10.89.0.1"
DATA = "/var/lib/postgresql/data"
PASSWORD = "it's a \"secret\" $HOME \\"
TIMEOUT = int(os.environ.get("AEROLITH_HANG_TIMEOUT", 300))
# Slows down failure detection on a busy machine.
SCALE = {name: value for name, value in os.environ.items() if name == "AEROLITH_TIMEOUT_SCALE"}

work = Path(tempfile.mkdtemp())
running = []
_numbers = itertools.count(2)


def run(*command, check=True, **options):
    """Returns the output of the command, with its standard error if `check` is false."""
    done = subprocess.run([str(word) for word in command], text=True, stdout=subprocess.PIPE, timeout=2 * TIMEOUT,
                          stderr=subprocess.PIPE if check else subprocess.STDOUT, **options)
    assert not check or done.returncode == 0, f"{command} failed: {done.stdout}{done.stderr}"
    return done.stdout.strip()


def wait_until(condition, what, pause=0.2):
    deadline = time.monotonic() + TIMEOUT
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(pause)
    return result


def sql(host, query, user="postgres", database="postgres", check=True):
    return run("psql", "-XAtqw", "-h", host, "-U", user, "-d", database, "-c", query, check=check)


def folder(**files):
    """Returns a new directory that every user can read, with the given files."""
    path = Path(tempfile.mkdtemp(dir=work))
    path.chmod(0o755)
    for name, content in files.items():
        (path / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return path


class Image:
    """The unpacked image. umoci checks its digests, and converts its configuration to that of the runtime."""

    @classmethod
    def unpack(cls, archive):
        # crun rejects a machine with both versions of cgroups, even if it is to use none.
        run("mount", "-t", "tmpfs", "none", "/sys/fs/cgroup")
        layout = folder()
        run("tar", "-xf", archive, "-C", layout)
        tag = run("umoci", "list", "--layout", layout)
        run("umoci", "unpack", "--image", f"{layout}:{tag}", work / "image")
        cls.archive, cls.root = archive, work / "image/rootfs"
        cls.spec = json.loads((work / "image/config.json").read_text())
        cls.config = json.loads(run("skopeo", "inspect", "--config", f"oci-archive:{archive}"))["config"]

    @classmethod
    def new_volume(cls):
        """Copies the owner and mode from the image, as Docker does."""
        volume = folder() / "volume"
        run("cp", "-a", f"{cls.root}{DATA}", volume)
        return volume


class Dns:
    """Answers with the addresses that `publish` was last given. The test process uses it too."""

    @classmethod
    def start(cls):
        run("mount", "-t", "tmpfs", "-o", "X-mount.mkdir", "none", "/run/netns")
        run("ip", "-batch", "-", input=f"link set lo up\nlink add bridge type bridge\n"
            f"link set dev bridge address 02:00:00:00:00:01 up\naddress add {GATEWAY}/16 dev bridge\n")
        cls.hosts, cls.lock = work / "hosts", threading.Lock()
        cls.hosts.touch()
        cls.resolver = folder(conf=f"nameserver {GATEWAY}\nsearch cluster.local\noptions ndots:3\n") / "conf"
        run("mount", "--bind", cls.resolver, "/etc/resolv.conf")
        cls.server = subprocess.Popen(["dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
                                       "--local=/#/", f"--addn-hosts={cls.hosts}"], stderr=subprocess.PIPE, text=True)
        cls._await_reload()

    @classmethod
    def _await_reload(cls):
        next(line for line in cls.server.stderr if f"read {cls.hosts}" in line)

    @classmethod
    def publish(cls, records):
        """Replaces all records with the given pairs of name and address."""
        text = "".join(f"{address} {name}\n" for name, address in sorted(records))
        with cls.lock:
            if text != cls.hosts.read_text():
                cls.hosts.write_text(text)
                cls.server.send_signal(signal.SIGHUP)
                cls._await_reload()


class Network:
    """A network namespace on the bridge, with an address that no earlier one had."""

    def __init__(self):
        number = next(_numbers)
        self.name, self.address = f"net{number}", f"10.89.{number // 250}.{number % 250 + 2}"
        run("ip", "-batch", "-", input=f"netns add {self.name}\n"
            f"link add {self.name} type veth peer eth0 netns {self.name}\nlink set {self.name} master bridge up\n")
        self.ip(f"link set lo up\nlink set eth0 up\naddress add {self.address}/16 dev eth0\n")

    def ip(self, commands):
        run("ip", "-n", self.name, "-batch", "-", input=commands)

    def close(self):
        run("ip", "netns", "delete", self.name)


class NatNetwork(Network):
    """A private network behind a router that translates outgoing connections, and lets none in."""

    def __init__(self):
        self.router = Network()
        self.name, self.address = f"{self.router.name}-lan", "192.168.7.2"
        run("ip", "netns", "add", self.name)
        self.router.ip(f"link add lan type veth peer eth0 netns {self.name}\nlink set lan up\n"
                       "address add 192.168.7.1/24 dev lan\n")
        self.ip(f"link set lo up\nlink set eth0 up\naddress add {self.address}/24 dev eth0\n"
                "route add default via 192.168.7.1\n")
        forward = "echo 1 >/proc/sys/net/ipv4/ip_forward && nft -f -"
        run("ip", "netns", "exec", self.router.name, "sh", "-c", forward, input="""
            table ip router {
                chain leaving { type nat hook postrouting priority srcnat; oifname eth0 masquerade; }
                chain entering { type filter hook forward priority filter; iifname eth0 ct state new drop; }
            }""")

    def close(self):
        super().close()
        self.router.close()


class Container:
    """Starts the image at once. `mounts` maps paths in the container to those of the machine."""

    def __init__(self, *arguments, env={}, mounts={}, network=None, entrypoint=None, user=None,
                 read_only=False, root=None):
        self.owns_network = network is None
        self.network = network or Network()
        self.address = self.network.address
        self.bundle = folder()
        self.name = self.bundle.name
        self.mounts = {"/etc/resolv.conf": Dns.resolver, **mounts}
        self.volume = self.mounts[DATA] = mounts.get(DATA) or Image.new_volume()
        for part in "rootfs", "upper", "overlay":
            (self.bundle / part).mkdir()
        run("mount", "-t", "overlay", "none", self.bundle / "rootfs", "-o",
            f"lowerdir={root or Image.root},upperdir={self.bundle}/upper,workdir={self.bundle}/overlay")

        spec = copy.deepcopy(Image.spec)
        default_arguments = [] if entrypoint else Image.config["Cmd"]
        command = (entrypoint or Image.config["Entrypoint"]) + (list(arguments) or default_arguments)
        variables = dict(entry.split("=", 1) for entry in spec["process"]["env"]) | SCALE | env
        spec["process"].update(args=command, env=[f"{name}={value}" for name, value in variables.items()],
                               terminal=False, capabilities={}, rlimits=[])
        if user is not None:
            spec["process"]["user"] = {"uid": user, "gid": user}
        self.user = spec["process"]["user"]
        spec["root"]["readonly"] = read_only
        spec["mounts"] = [mount for mount in spec["mounts"] if mount["destination"] not in (DATA, "/sys/fs/cgroup")] + [
            {"destination": inside, "source": str(outside), "options": ["bind"]}
            for inside, outside in self.mounts.items()]
        spec["linux"].pop("resources", None)
        spec["linux"]["namespaces"] = [{"type": kind} for kind in ("pid", "ipc", "uts", "mount")] + [
            {"type": "network", "path": f"/run/netns/{self.network.name}"}]
        (self.bundle / "config.json").write_text(json.dumps(spec))
        with open(self.bundle / "log", "w") as log:
            self.started = time.monotonic()
            self.process = subprocess.Popen(self.crun("run", "--bundle", self.bundle, self.name),
                                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            # As in other runtimes, the output is a pipe, which crun gives to the container's user.
            self.logger = subprocess.Popen("cat", stdin=self.process.stdout, stdout=log)
            self.process.stdout.close()
        running.append(self)

    @staticmethod
    def crun(*arguments):
        return ["crun", f"--root={work}/crun", "--cgroup-manager=disabled", *map(str, arguments)]

    def _inside(self, command):
        # Docker and the kubelet use the container's user, and crun would use root.
        return self.crun("exec", "--user={uid}:{gid}".format(**self.user), self.name, *command)

    def exec(self, *command, **options):
        return run(*self._inside(command), **options)

    def log(self):
        return (self.bundle / "log").read_text()

    def status(self):
        """Returns the exit status, or None while the container runs."""
        status = self.process.poll()
        if status is not None:
            self.logger.wait()
        return status

    def wait(self):
        wait_until(lambda: self.status() is not None, "the end of a container")
        return self.status()

    def wait_for(self, *command, pause=0.2):
        """Repeats a health check inside the container until it succeeds."""
        def passes():
            assert self.status() is None, f"the container ended with status {self.status()}"
            return subprocess.run(self._inside(command), capture_output=True).returncode == 0
        wait_until(passes, command, pause)
        return self

    def signal(self, name):
        run(*self.crun("kill", self.name, name), check=False)

    def remove(self, how="KILL"):
        """Ends the container with the signal, and returns its exit status. The volume stays."""
        def has_ended():
            self.signal("KILL")
            return self.status() is not None
        if how == "KILL":
            wait_until(has_ended, "the end of a container")
        else:
            self.signal(how)
        status = self.wait()
        running.remove(self)
        run("umount", self.bundle / "rootfs")
        if self.owns_network:
            self.network.close()
        return status


class Load:
    """Runs pgbench again and again, and records which commits were acknowledged. `hosts` returns the hosts to use."""
    SCRIPT = r"""\set serial :serial + 1
        \set account random(1, 100)
        BEGIN;
        UPDATE account SET balance = balance + 1 WHERE id = :account;
        INSERT INTO payment VALUES (:run, :client_id, :serial);
        COMMIT;"""

    def __init__(self, hosts):
        self.hosts, self.acknowledged, self.failures, self.ends = hosts, set(), [], False
        sql(hosts(), """CREATE TABLE account (id int PRIMARY KEY, balance int);
                        CREATE TABLE payment (run int, client int, serial int, PRIMARY KEY (run, client, serial));
                        INSERT INTO account SELECT generate_series(1, 100), 0""")
        self.thread = threading.Thread(target=self._run, daemon=True)
        self.thread.start()

    def _run(self):
        for number in itertools.takewhile(lambda _: not self.ends, itertools.count()):
            files = folder(script=self.SCRIPT)
            output = run("pgbench", "-n", "-c2", "-T2", "-R20", "-l", "-fscript", "-Dserial=0", f"-Drun={number}",
                         "-h", self.hosts(), cwd=files, check=False)
            self.failures += [line for line in output.splitlines() if "error:" in line][:1]
            if "error:" in output:
                time.sleep(0.5)
            for log in files.glob("pgbench_log.*"):
                for client, serial, latency, *_ in map(str.split, log.read_text().splitlines()):
                    assert latency.isdigit(), latency
                    self.acknowledged.add(f"{number}|{client}|{serial}")

    def await_progress(self):
        before = len(self.acknowledged)
        wait_until(lambda: len(self.acknowledged) > before, "commits of pgbench")

    def check(self, hosts):
        """Ends the load, and verifies the hosts."""
        self.await_progress()
        self.ends = True
        self.thread.join()
        print(f"\n{len(self.acknowledged)} commits, {len(self.failures)} interrupted runs of pgbench",
              *self.failures, sep="\n  ")
        self.verify(hosts)

    def verify(self, hosts):
        """Checks that each host has every acknowledged commit, and no partial one."""
        for host in hosts:
            lost = self.acknowledged - set(sql(host, "TABLE payment").split())
            assert not lost, f"{host} lacks {sorted(lost)}"
            assert sql(host, "SELECT sum(balance) - (SELECT count(*) FROM payment) FROM account") == "0"

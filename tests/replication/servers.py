"""Starts, queries and kills private PostgreSQL and AerolithDB servers. See README.md."""

import atexit
import contextlib
import itertools
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path

import psycopg2

BINARY = os.path.abspath(sys.argv[1])
PG_BIN = Path(os.environ.get("PG_BIN", "/usr/lib/postgresql/15/bin"))
HANG_TIMEOUT = int(os.environ.get("AEROLITH_HANG_TIMEOUT", 300))
WORK = Path(tempfile.mkdtemp(prefix="aerolith-"))
WORK.chmod(0o1777)  # PostgreSQL runs as another user.

_FIRST_PORT = int(os.environ.get("AEROLITH_TEST_PORT", 10000 + os.getpid() % 50 * 200))
_ports = itertools.cycle(range(_FIRST_PORT, _FIRST_PORT + 200))
_servers = []


@atexit.register
def _clean_up():
    for server in _servers:
        server.kill()
    if os.environ.get("AEROLITH_KEEP"):
        print("kept:", WORK)
    else:
        shutil.rmtree(WORK, ignore_errors=True)


def _print_logs():
    for server in _servers:
        if server.log.exists():
            print(f"{server.log.name} ends:", *server.log.read_text(errors="replace").splitlines()[-12:], sep="\n  ",
                  flush=True)


def _report_failed_fixture(*failure):
    _print_logs()
    sys.__excepthook__(*failure)


sys.excepthook = _report_failed_fixture


def free_port():
    """Returns the next unused port of the range that harness/isolate.sh reserved for this suite."""
    for port in itertools.islice(_ports, 200):
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            probe.bind(("127.0.0.1", port))
            return port
    raise RuntimeError("all ports of the suite's range are in use")


def wait_until(condition, message="a condition"):
    """Calls `condition` until its result is true, and returns that result. `message` is a string or returns one."""
    deadline = time.monotonic() + HANG_TIMEOUT
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out waiting for {message() if callable(message) else message}"
        time.sleep(0.05)
    return result


def equal(actual, expected):
    assert actual == expected, f"expected {expected!r}\n but got {actual!r}"


def spawn(*command, **options):
    """Starts a process that ends with this one at the latest. `options` are those of subprocess.Popen."""
    return subprocess.Popen(["setpriv", "--pdeathsig=KILL", *map(str, command)], text=True, **options)


def run(*command, status=0, **options):
    """Runs a command, checks its exit status, and returns its standard output and standard error as one string."""
    if os.path.basename(command[0]) in ("pg_dump", "pg_dumpall"):  # version 15 refuses a newer server
        options.setdefault("env", {**os.environ, "PGOPTIONS": "-caerolith.announced_version=15"})
    done = subprocess.run([*map(str, command)], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          timeout=HANG_TIMEOUT, **options)
    assert done.returncode == status, f"{command} exited with status {done.returncode}:\n{done.stdout}"
    return done.stdout


class Database:
    """A database on one server, or on the first reachable one of several. Each call opens a new connection."""

    def __init__(self, ports, name="postgres", user="postgres"):
        self.ports = ports
        hosts = ",".join(str(WORK) for _ in ports)
        self.conninfo = f"host={hosts} port={','.join(map(str, ports))} user={user} dbname={name}"

    def connect(self, **options):
        """Returns a psycopg2 connection in autocommit mode."""
        connection = psycopg2.connect(self.conninfo, **options)
        connection.autocommit = True
        return connection

    def sql(self, *statements):
        """Runs the statements in one session, and returns the rows of the last as a list of tuples."""
        with contextlib.closing(self.connect()) as connection:
            cursor = connection.cursor()
            for statement in statements:
                cursor.execute(statement)
            return cursor.fetchall() if cursor.description else []

    def value(self, *statements):
        """Returns the first column of the first row, or None if there is no row."""
        rows = self.sql(*statements)
        return rows[0][0] if rows else None

    def fails(self, sqlstate, *statements):
        """Checks that one of the statements fails with `sqlstate`, and returns the message."""
        try:
            self.sql(*statements)
        except psycopg2.Error as error:
            assert error.pgcode == sqlstate, f"expected {sqlstate} but got {error.pgcode}: {error}"
            return str(error)
        raise AssertionError(f"expected {sqlstate} from {statements}")

    def wait_for(self, query, expected=True):
        """Repeats the query, also after failover errors, until it returns `expected`: a value, or a list of rows."""
        seen = None

        def matches():
            nonlocal seen
            try:
                seen = self.sql(query) if isinstance(expected, list) else self.value(query)
            except psycopg2.Error as error:
                if not is_failover_error(error):
                    raise
                seen = error
            return seen == expected

        wait_until(matches, lambda: f"{query} to return {expected!r}; it returns {seen!r}")

    def database(self, name, user="postgres"):
        """Returns another database of the same servers."""
        return Database(self.ports, name, user)

    def create_database(self, name):
        self.sql(f"CREATE DATABASE {name}")
        return self.database(name)


def is_failover_error(error):
    """Returns true for a lost connection, and for the SQLSTATEs after which a client should retry."""
    return error.pgcode is None or error.pgcode.startswith(("08", "40", "57P"))


class Server(Database):
    """A server process. It accepts connections on a socket in WORK and on 127.0.0.1."""

    kill_signal = signal.SIGKILL
    process_options = {}

    def __init__(self):
        self.port = free_port()
        super().__init__([self.port])
        self.data = WORK / f"{type(self).__name__.lower()}{len(_servers)}"
        self.log = self.data.with_suffix(".log")
        self.process = None
        _servers.append(self)

    def start(self, wait=True):
        with self.log.open("a") as log:
            self.process = spawn(*self.command, stdout=log, stderr=log, **self.process_options)
        if wait:
            wait_until(self.answers, f"{self.data.name} to accept connections")

    def answers(self):
        """Returns true if the server accepts connections. Fails if it has exited."""
        assert self.process.poll() is None, f"{self.data.name} exited with status {self.process.returncode}"
        with contextlib.suppress(psycopg2.OperationalError):
            self.connect().close()
            return True
        return False

    def kill(self):
        """Ends the server as a crash does. start() restarts it on the same data and port."""
        self._end(self.kill_signal)

    def stop(self):
        """Shuts the server down cleanly."""
        self._end(signal.SIGINT)

    def _end(self, how):
        if self.process:
            self.process.send_signal(how)
            self.process.wait(HANG_TIMEOUT)
            self.process = None


class Postgres(Server):
    """A PostgreSQL that can publish and subscribe. `settings` override the defaults."""

    kill_signal = signal.SIGQUIT  # SIGKILL would leave the backends running.
    process_options = {"cwd": WORK, **({"user": "postgres", "group": "postgres"} if os.geteuid() == 0 else {})}

    def __init__(self, **settings):
        super().__init__()
        run(PG_BIN / "initdb", "-N", "-Upostgres", "-Atrust", "--locale=C", "-EUTF8", self.data, **self.process_options)
        settings = dict(wal_level="logical", listen_addresses="127.0.0.1", fsync="off", jit="off", autovacuum="off",
                        timezone="UTC", max_prepared_transactions=10, max_replication_slots=40, max_wal_senders=40,
                        max_worker_processes=24, max_logical_replication_workers=16,
                        wal_retrieve_retry_interval="100ms") | settings
        self.command = [PG_BIN / "postgres", "-D", self.data, "-p", self.port, "-k", WORK,
                        *(f"--{name}={value}" for name, value in settings.items())]
        self.start()


class Node(Server):
    """An AerolithDB server, standalone unless a Cluster creates it. `options` are those of `aerolith start`."""

    def __init__(self, *options, start=True):
        super().__init__()
        self.command = [BINARY, "start", "--data-dir", self.data, "--port", self.port, "--socket-dir", WORK, *options]
        if start:
            self.start()


class Cluster(Database):
    """An AerolithDB cluster. `nodes[0]` is node 1, and `conninfo` lists all nodes."""

    node_class = Node

    def __init__(self, size=3, *options, timeout_scale=5):
        # Most statements are not retried, so load must not cause an election.
        self.nodes = [self.node_class(f"--timeout-scale={timeout_scale}", *options, start=False) for _ in range(size)]
        super().__init__([node.port for node in self.nodes])
        self.authority = WORK / f"test{self.ports[0]}"
        self.addresses = {number: f"127.0.0.1:{free_port()}" for number in range(1, size + 1)}
        run(BINARY, "cert", "ca", "--out", self.authority, "--cluster", self.authority.name)
        for number, node in enumerate(self.nodes, 1):
            self._start_member(number, node)
        for node in self.nodes:
            wait_until(node.answers, f"{node.data.name} to accept connections")
            node.wait_for("SELECT count(*) FROM aerolith.nodes WHERE role IN ('voter', 'standby')", size)
            node.wait_for(f"SELECT count(*) >= {min(size, 3)} FROM aerolith.nodes WHERE role = 'voter'")
            # Nodes join the commit groups later. Until then a group may tolerate no failure.
            if size >= 3:
                node.wait_for("""SELECT 1 FROM aerolith.replicas WHERE consensus_group > 1 GROUP BY consensus_group
                    HAVING count(*) < 3 OR bool_or(role <> 'voter')""", [])

    def settings_of(self, number):
        """Returns further lines for the node.conf of a node."""
        return []

    def _start_member(self, number, node):
        folder = node.data / "cluster"
        folder.mkdir(parents=True)
        run(BINARY, "cert", "node", "--ca", self.authority, "--node", number, "--out", folder)
        lines = [f"cluster {self.authority.name}", f"node {number}", f"listen {self.addresses[number]}"]
        lines += [f"peer {peer} {address}" for peer, address in self.addresses.items() if peer != number]
        lines += ["founder yes"] if number == 1 else []
        lines += self.settings_of(number)
        (folder / "node.conf").write_text("\n".join(lines) + "\n")
        node.start(wait=False)

    def add_node(self, *options):
        """Starts another node with exactly these options, and returns it without waiting. `conninfo` does not list it."""
        self.nodes.append(self.node_class(*options, start=False))
        self.addresses[len(self.nodes)] = f"127.0.0.1:{free_port()}"
        self._start_member(len(self.nodes), self.nodes[-1])
        return self.nodes[-1]

    def leader(self):
        """Waits until a running node is the leader, and returns that node."""

        def find():
            with contextlib.suppress(psycopg2.OperationalError):
                number = self.value("SELECT node FROM aerolith.nodes WHERE is_leader")
                return number and self.nodes[number - 1].process and self.nodes[number - 1]

        return wait_until(find, "a leader")

    def kill(self):
        for node in self.nodes:
            node.kill()


class TrustingNode(Node):
    """A Node that lets every role connect through its socket without a password."""

    def start(self, wait=True):
        self.data.mkdir(exist_ok=True)
        (self.data / "pg_hba.conf").write_text("local all all trust\nhost all all all scram-sha-256\n")
        super().start(wait)


class TrustingCluster(Cluster):
    node_class = TrustingNode


def run_tests(*fixtures):
    """Calls the script's test_* functions in order with `fixtures`, until one fails, and exits.

    Command-line arguments after the binary select the tests whose names contain them.
    """
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    tests = [test for name, test in vars(sys.modules["__main__"]).items()
             if name.startswith("test_") and any(word in name for word in sys.argv[2:] or [""])]
    for passed, test in enumerate(tests):
        print(test.__name__, flush=True)
        try:
            test(*fixtures)
        except (Exception, KeyboardInterrupt):
            _print_logs()
            print(f"{traceback.format_exc()}{passed} passed, 1 failed")
            sys.exit(1)
    print(f"{len(tests)} passed, 0 failed")
    sys.exit(0 if tests else 1)

"""Tests that stopping or draining a node loses no transaction; see docs/operations/load-balancing.md."""

import collections
import contextlib
import http.client
import os
import select
import signal
import sys
import threading
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import HANG_TIMEOUT, Database, TrustingCluster, TrustingNode, equal, free_port, run_tests, wait_until

OPTIONS = ("-c", "aerolith.drain_timeout=10min")


class WatchedNode(TrustingNode):
    def __init__(self, *options, start=True):
        self.http_port = free_port()
        super().__init__("--http-port", self.http_port, *options, start=start)

    def is_ready(self):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.http_port)) as connection:
            connection.request("GET", "/ready")
            return connection.getresponse().status == 200

    def terminate(self):
        self.process.send_signal(signal.SIGTERM)

    def await_exit(self):
        equal(self.process.wait(HANG_TIMEOUT), 0)
        self.process = None


class WatchedCluster(TrustingCluster):
    node_class = WatchedNode


def assert_ended_between_transactions(connection):
    assert select.select([connection], [], [], HANG_TIMEOUT)[0], "the session was not ended"
    # libpq would report only that it cannot write to the Unix socket.
    message = os.read(connection.fileno(), 4096)
    assert b"C57P01" in message and b"no open transaction" in message, message


def rejection(database):
    try:
        database.connect().close()
    except psycopg2.OperationalError as error:
        return str(error)


def test_a_node_serves_during_the_grace_period(_):
    node = WatchedNode("-c", "aerolith.drain_grace_period=10min")
    idle = node.connect()
    assert node.is_ready()
    node.terminate()
    wait_until(lambda: not node.is_ready(), "/ready to fail")
    equal(node.value("SELECT 1"), 1)
    idle.cursor().execute("SELECT 1")
    node.terminate()
    equal(node.process.wait(HANG_TIMEOUT), -signal.SIGTERM)


def test_the_timeout_and_sigint_roll_transactions_back(_):
    for options, stop in (("-c", "aerolith.drain_timeout=100ms"), signal.SIGTERM), (OPTIONS, signal.SIGINT):
        node = WatchedNode(*options)
        connection = node.connect()
        connection.cursor().execute("BEGIN; CREATE TABLE t ()")
        node.process.send_signal(stop)
        node.await_exit()
        equal("did not end within" in node.log.read_text(), stop == signal.SIGTERM)


def test_a_stopping_leader_waits_for_a_transaction(cluster):
    cluster.sql("CREATE TABLE t (id int PRIMARY KEY); CREATE ROLE app LOGIN; GRANT ALL ON t TO app")
    node = cluster.leader()
    idle, busy = node.connect(), node.connect()
    busy.cursor().execute("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (1)")
    node.terminate()
    assert_ended_between_transactions(idle)
    assert not node.is_ready()
    assert "shutting down" in rejection(node)
    busy.cursor().execute("INSERT INTO t VALUES (2); COMMIT")
    node.await_exit()
    assert "transferred leadership" in node.log.read_text()
    equal(cluster.sql("SELECT id FROM t ORDER BY 1"), [(1,), (2,)])
    node.start()


def test_a_drain_ends_the_sessions_of_applications_between_transactions(cluster):
    node = cluster.nodes[2]
    app = node.database("postgres", "app")
    operator, idle, busy = node.connect(), app.connect(), app.connect()
    busy.cursor().execute("BEGIN; INSERT INTO t VALUES (3)")
    cluster.sql("ALTER NODE 3 DRAIN")
    assert_ended_between_transactions(idle)
    assert not node.is_ready()
    assert "being drained" in rejection(app)
    busy.cursor().execute("COMMIT")
    operator.cursor().execute("ALTER NODE 3 RESUME")
    wait_until(node.is_ready, "/ready to succeed")
    equal(app.sql("SELECT 1", "SELECT id FROM t ORDER BY 1"), [(1,), (2,), (3,)])


def test_a_rolling_restart_under_load_interrupts_no_transaction(cluster):
    cluster.sql("CREATE TABLE event (client int, n int, part int, PRIMARY KEY (client, n, part))")
    stop, committed, reconnects, failures = threading.Event(), collections.Counter(), [], []

    def work(client):
        ports = cluster.ports[client % 3:] + cluster.ports[:client % 3]
        database, connection = Database(ports), None
        while not stop.wait(0.01):
            try:
                connection = connection or database.connect()
                connection.cursor().execute("BEGIN")
            except psycopg2.OperationalError:  # No transaction had begun.
                reconnects.append(client)
                connection = None
                continue
            try:
                for part in 1, 2:
                    connection.cursor().execute("INSERT INTO event VALUES (%s, %s, %s)", (client, committed[client], part))
                connection.cursor().execute("COMMIT")
            except psycopg2.Error as error:
                return failures.append(error)
            committed[client] += 1

    def await_progress():
        before = committed.copy()
        wait_until(lambda: failures or all(committed[client] > before[client] + 2 for client in range(6)), "commits")
        equal(failures, [])

    clients = [threading.Thread(target=work, args=(client,), daemon=True) for client in range(6)]
    for client in clients:
        client.start()
    for node in cluster.nodes:
        await_progress()
        node.terminate()
        node.await_exit()
        await_progress()
        node.start()
        node.wait_for("SELECT min(value) FROM aerolith.node_metrics WHERE name = 'fault_tolerance'", 1)
    stop.set()
    for client in clients:
        client.join()
    equal(failures, [])
    equal(set(reconnects), set(range(6)))
    equal(dict(cluster.sql("SELECT client, count(*) / 2.0 FROM event GROUP BY 1")), dict(committed))


run_tests(WatchedCluster(3, *OPTIONS))

"""Restarts all nodes behind HAProxy and PgBouncer, configured as in docs/operations/load-balancing.md.

pgbench fails at its first error, so it shows that no client is disturbed. `./dev tools balancer` puts both programs into PATH.
"""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import (HANG_TIMEOUT, PG_BIN, WORK, Cluster, Database, Node, equal, free_port, run_tests, spawn,
                     wait_until)

MANUAL = (Path(__file__).parents[2] / "docs/operations/load-balancing.md").read_text()
# The pause keeps every pooled connection busy, and holds a row lock while the leadership moves.
SCRIPT = r"""BEGIN;
INSERT INTO event VALUES (:client_id, 1);
UPDATE counter SET n = n + 1 WHERE id = :client_id;
\sleep 400 ms
INSERT INTO event VALUES (:client_id, 2);
END;
"""


class BalancedNode(Node):
    def __init__(self, *options, start=True):
        self.http_port = free_port()
        super().__init__("--http-port", self.http_port, *options, start=start)


class BalancedCluster(Cluster):
    node_class = BalancedNode


def from_manual(name, replacements):
    """Writes the code block whose first line names the file, and returns the path."""
    text = re.search(rf"```\w+\n(# \S*{name}\n.*?)```", MANUAL, re.S)[1]
    for old, new in replacements.items():
        assert old in text, old
        text = text.replace(old, str(new))
    (WORK / name).write_text(text)
    return WORK / name


def through(port):
    database = Database([port])
    database.conninfo = f"host=127.0.0.1 port={port} user=app password=secret dbname=shop"
    return database


def test_a_rolling_restart_disturbs_no_client(cluster):
    cluster.sql("CREATE ROLE app LOGIN PASSWORD 'secret'", "CREATE DATABASE shop OWNER app",
                re.search(r"SELECT aerolith.set_cluster_setting.*?;", MANUAL)[0])
    cluster.database("shop").sql("SET ROLE app", "CREATE TABLE event (client int, part int)",
                                 "CREATE TABLE counter AS SELECT g AS id, 0 AS n FROM generate_series(0, 29) g")
    balancer, pooler = free_port(), free_port()
    servers = {f"10.0.0.{number}:5433 check port 9433": f"127.0.0.1:{node.port} check port {node.http_port}"
               for number, node in enumerate(cluster.nodes, 1)}
    spawn("haproxy", "-f", from_manual("haproxy.cfg", {":5432": f":{balancer}", **servers}))
    (WORK / "userlist.txt").write_text('"app" "secret"\n')
    spawn("pgbouncer", "-q", from_manual("pgbouncer.ini", {"5432": balancer, "6432": pooler, "/etc/pgbouncer": WORK}),
          **({"user": "nobody"} if os.geteuid() == 0 else {}))
    (WORK / "script").write_text(SCRIPT)
    for port in balancer, pooler:
        wait_until(lambda: subprocess.run([PG_BIN / "pg_isready", "-qd", through(port).conninfo]).returncode == 0, "a proxy")
        through(port).wait_for("SELECT true")

    # Clients keep their connections to PgBouncer. Those of HAProxy connect for each transaction.
    loads = [spawn(PG_BIN / "pgbench", "-nf", WORK / "script", "-T", 3600, *options, through(port).conninfo,
                   stderr=subprocess.PIPE)
             for port, options in ((pooler, ("-c", 30, "-M", "extended")), (balancer, ("-c", 2, "-C")))]

    def await_progress():
        count = "SELECT count(*) FROM event"
        shop = cluster.database("shop")
        goal = shop.value(count) + 200
        wait_until(lambda: any(load.poll() is not None for load in loads) or shop.value(count) >= goal, "commits")

    for node in cluster.nodes:
        await_progress()
        node.process.send_signal(signal.SIGTERM)
        equal(node.process.wait(HANG_TIMEOUT), 0)
        node.start()
        node.wait_for("SELECT min(value) FROM aerolith.node_metrics WHERE name = 'fault_tolerance'", 1)
    await_progress()
    for load in loads:
        equal(load.poll(), None)
        load.terminate()
        equal(load.stderr.read(), "")
    equal(cluster.database("shop").sql("SELECT sum(2 * part - 3), count(*) - 2 * (SELECT sum(n) FROM counter) FROM event"),
          [(0, 0)])


run_tests(BalancedCluster(3, "-c", "aerolith.drain_timeout=10s"))

"""Reads slots with JDBC and with npm's pg-logical-replication. `./dev tools replication` runs this script."""

import os
import re
import shutil
from pathlib import Path

from servers import WORK, Node, equal, run, run_tests, spawn

DRIVERS = shutil.copytree(Path(__file__).with_name("drivers"), WORK / "drivers")


def test_jdbc(node):
    output = run("java", "-cp", os.environ.get("JDBC_JAR", "/usr/share/java/postgresql.jar"), DRIVERS / "Consumer.java",
                 f"jdbc:postgresql://127.0.0.1:{node.port}/postgres?user=postgres&password=x")
    equal(re.findall("BEGIN|first|second|COMMIT", output), "BEGIN first COMMIT BEGIN second COMMIT".split())


def test_node(node):
    run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", cwd=DRIVERS)
    for plugin in "pgoutput", "wal2json", "test_decoding":
        node.sql(f"SELECT pg_create_logical_replication_slot('{plugin}', '{plugin}')")
        slot = f"FROM pg_replication_slots WHERE slot_name = '{plugin}'"
        for word in "first", "second":
            options = ", 'proto_version', '1', 'publication_names', 'p'" if plugin == "pgoutput" else ""
            end = node.value(f"INSERT INTO t VALUES ('{word}')",
                             f"SELECT max(lsn) FROM pg_logical_slot_peek_binary_changes('{plugin}', NULL, NULL{options})")
            with (WORK / "output").open("w") as output:
                consumer = spawn("node", DRIVERS / "consumer.js", f"postgresql://postgres:x@127.0.0.1:{node.port}", plugin,
                                 stdout=output)
            node.wait_for(f"SELECT confirmed_flush_lsn >= '{end}' {slot}")
            consumer.kill()
            node.wait_for(f"SELECT active {slot}", False)
            equal(re.findall("first|second", (WORK / "output").read_text()), [word])


server = Node()
server.sql("ALTER ROLE postgres PASSWORD 'x'; CREATE TABLE t (v text); CREATE PUBLICATION p FOR TABLE t")
run_tests(server)

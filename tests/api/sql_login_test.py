"""Tests the logins of the SQL port that need more than libpq 15, and what their rules mean for the API."""

import sql_protocol_checks
from api import BINARY, WORK, ApiNode, run, run_tests, wait_until


def reload(node):
    """Reloads the configuration. Returns whether the node has accepted the rules."""
    start = len(node.log.read_text())
    node.sql("SELECT pg_reload_conf()")
    wait_until(lambda: " pg_hba.conf" in node.log.read_text()[start:])
    return "reloaded pg_hba.conf" in node.log.read_text()[start:]


def configure(node, *rules):
    (node.data / "pg_hba.conf").write_text("\n".join(["local all postgres peer", *rules, ""]))
    assert reload(node)


def test_protocol(node):
    node.sql("CREATE USER wired")
    configure(node, "host all wired 127.0.0.1/32 trust")
    sql_protocol_checks.check_versions(node)
    sql_protocol_checks.check_cancel(node, node)
    sql_protocol_checks.check_direct_tls(node)


run(BINARY, "cert", "--out", WORK / "tls", "--name", "localhost")
server = ApiNode("--certificate", WORK / "tls/server.crt", "--key", WORK / "tls/server.key")
run_tests(server)

"""Tests the limit on the advisory locks of a role, on one node and on a cluster."""

import contextlib
import sys
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import Cluster, Node, equal, run_tests

LIMIT = 5120
HELD = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"


def take(first, last, function="pg_advisory_lock"):
    return f"SELECT count({function}(i)) FROM generate_series({first}, {last}) i"


def state_of(connection, sql):
    try:
        connection.cursor().execute(sql)
    except psycopg2.Error as error:
        return error.pgcode
    return None


def check_limit(node):
    (node.data / "pg_hba.conf").write_text("local all all trust\n")
    node.sql("ALTER SYSTEM SET max_locks_per_transaction = 10", "SELECT pg_reload_conf()",
             "CREATE ROLE other LOGIN", "CREATE ROLE app LOGIN IN ROLE other")
    node.wait_for("SHOW max_locks_per_transaction", "10")
    with (contextlib.closing(node.connect(user="app")) as first,
          contextlib.closing(node.connect(user="app")) as second,
          contextlib.closing(node.connect(user="other")) as other):
        equal(state_of(first, take(1, 50_000)), "53200")
        equal(node.value(HELD), LIMIT)
        equal(state_of(first, take(1, 2)), None)  # already held
        equal(state_of(second, "SET ROLE other; SELECT pg_try_advisory_xact_lock_shared(-1)"), "53200")
        equal(state_of(other, "SELECT pg_advisory_xact_lock(-1)"), None)

        # Locks of a transaction count until it ends.
        equal(state_of(first, take(1, 12, "pg_advisory_unlock")), None)
        for _ in range(2):
            equal(state_of(second, take(-10, -1, "pg_advisory_xact_lock")), None)
            equal(state_of(second, take(-11, -1, "pg_advisory_xact_lock")), "53200")
        equal(node.value(HELD), LIMIT - 10)
        first.close()
        node.wait_for(HELD, 0)
        equal(state_of(second, take(1, 100) + "; SELECT pg_advisory_unlock_all()"), None)
        equal(node.value(HELD), 0)


def test_one_node():
    node = Node()
    node.fails("53200", take(1, 50_000))
    node.wait_for(HELD, 0)
    node.sql(take(1, 30_000), "SELECT pg_advisory_unlock_all()", take(1, 30_000, "pg_advisory_xact_lock"))
    check_limit(node)


def test_follower():
    cluster = Cluster(3)
    leader = cluster.leader()
    check_limit(next(node for node in cluster.nodes if node is not leader))


run_tests()

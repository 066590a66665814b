"""Tests nodes whose operating system has a wrong clock, which skewed_clock.cpp simulates."""
import time

from servers import WORK, Cluster, Node, equal, run_tests
from skewed_node import SkewedNode

HOUR, YEAR = 3600, 365 * 86400
OFFSET = "SELECT round(value / 1e6 / {})::int FROM aerolith.node_metrics WHERE name = 'clock_offset' AND node = {}"


class SkewedCluster(Cluster):
    node_class = SkewedNode


def commit_and_check_time(node, key):
    """Checks that a commit becomes part of the past at the true time."""
    node.wait_for(f"INSERT INTO t VALUES ({key}) ON CONFLICT DO NOTHING", [])
    assert abs(node.value("SELECT extract(epoch FROM now())::float8") - time.time()) < HOUR / 2
    node.wait_for(f"SELECT count(*) FROM t AS OF SYSTEM TIME '-10ms' WHERE id = {key}", 1)


def test_a_standalone_node_ignores_a_brief_jump():
    node = SkewedNode()
    node.sql("CREATE TABLE t (id int PRIMARY KEY)", "SELECT pg_sleep(0.1)")
    node.set_skew(YEAR)
    node.wait_for(OFFSET.format(YEAR, 1), 1)
    commit_and_check_time(node, 1)
    node.set_skew(0)
    node.wait_for(OFFSET.format(1, 1), 0)
    commit_and_check_time(node, 2)
    assert "ahead of the time that the node uses" in node.log.read_text()
    node.kill()


def test_a_leader_uses_the_time_of_the_majority():
    cluster = SkewedCluster(3)
    first = cluster.nodes[0]
    cluster.sql("CREATE TABLE t (id int PRIMARY KEY)")
    first.kill()
    first.set_skew(HOUR)
    first.start()
    first.wait_for("SELECT aerolith.transfer_leadership(1)")
    commit_and_check_time(first, 1)
    cluster.nodes[1].wait_for(OFFSET.format(HOUR, 1), 1)
    equal(cluster.nodes[1].value(OFFSET.format(HOUR, 2)), 0)
    cluster.kill()


def test_a_backup_from_the_future_restores():
    source = SkewedNode(skew=YEAR)
    source.sql("CREATE TABLE doc AS SELECT i AS id, ARRAY[i] AS tags FROM generate_series(1, 3000) i",
               "CREATE INDEX ON doc USING gin (tags)", "CREATE DATABASE books")
    source.database("books").sql("CREATE TABLE entry (id int PRIMARY KEY) WITH (ledger = 'updatable')", "INSERT INTO entry VALUES (1)")
    source.sql(f"BACKUP CLUSTER TO 'file://{WORK}/future'")
    source.kill()
    alone, cluster = Node(), Cluster(3, "--commit-groups=1")
    alone.fails("55000", f"RESTORE DATABASE books FROM 'file://{WORK}/future' WITH (new_db_name = 'copy')")
    alone.sql(f"RESTORE DATABASE postgres FROM 'file://{WORK}/future' WITH (new_db_name = 'copy')")
    fresh = Node()
    for node in fresh, cluster.nodes[2]:
        node.sql(f"RESTORE CLUSTER FROM 'file://{WORK}/future'")
    for restored in alone.database("copy"), fresh, cluster.nodes[2]:
        # The index trusts its entries for the rows that are older than it.
        restored.sql("UPDATE doc SET tags = '{0}' WHERE id = 7")
        equal(restored.sql("SET enable_seqscan = off", "SELECT count(*) FROM doc WHERE tags && '{7,8}'"), [(1,)])


run_tests()

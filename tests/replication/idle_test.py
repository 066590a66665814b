"""Tests that six idle nodes send little, and still notice commits, restarts and nodes that hang."""
import os
import signal
import time

from servers import Cluster, equal, run_tests, wait_until

SENT = "SELECT sum(value) FROM aerolith.node_metrics WHERE name = 'peer_frames_sent'"


def standby_of(cluster):
    """Returns the number of the node that has no vote in the system group, and that node."""
    number = wait_until(lambda: cluster.value("SELECT node FROM aerolith.nodes WHERE role = 'standby'"))
    return number, cluster.nodes[number - 1]


def test_an_idle_cluster_sends_at_most_300_frames_a_second(cluster):
    cluster.wait_for("SELECT count(*) FROM aerolith.group_health WHERE state = 'healthy'", 3)
    cluster.sql("CREATE TABLE t (id int PRIMARY KEY, n int) WITH (sharding = hash, shards = 8)",
                "INSERT INTO t SELECT generate_series(1, 100), 0")
    await_quiet(cluster)


def await_quiet(cluster):
    rates = []

    def is_quiet():  # Shards and leaders may still be moving in the first intervals.
        began, before = time.monotonic(), cluster.value(SENT)
        time.sleep(7)
        rates.append(round(float(cluster.value(SENT) - before) / (time.monotonic() - began)))
        return rates[-1] <= 300

    wait_until(is_quiet, lambda: f"fewer frames than {rates}")


def test_a_commit_wakes_the_nodes_that_only_follow(cluster):
    _, standby = standby_of(cluster)
    reader = standby.connect().cursor()
    reader.execute("SET read_from = follower")
    writer = next(node for node in cluster.nodes if node is not standby)
    writer.sql("UPDATE t SET n = 1 WHERE id = 7")

    def sees_commit():
        reader.execute("SELECT sum(n) FROM t")
        return reader.fetchone() == (1,)

    wait_until(sees_commit)


def test_a_restarted_standby_learns_the_leaders(cluster):
    _, standby = standby_of(cluster)
    standby.kill()
    standby.start()
    standby.wait_for("SELECT count(*), sum(n) FROM t", [(100, 1)])
    standby.wait_for("SELECT count(*) FROM aerolith.group_health WHERE state = 'healthy'", 3)


def test_every_node_notices_one_that_hangs(cluster):
    number, standby = standby_of(cluster)
    others = [node for node in cluster.nodes if node is not standby]
    known = [len(node.log.read_text()) for node in others]
    os.kill(standby.process.pid, signal.SIGSTOP)
    # A query would itself make its node ping the others.
    for node, start in zip(others, known):
        wait_until(lambda: f"lost the connection to node {number} " in node.log.read_text()[start:])
    os.kill(standby.process.pid, signal.SIGCONT)
    standby.wait_for("SELECT count(*) FROM aerolith.group_health WHERE state = 'healthy'", 3)
    equal(standby.value("SELECT sum(n) FROM t"), 1)


def test_many_shards_add_no_traffic_and_survive_a_restart(cluster):
    cluster.sql("CREATE TABLE hashed (id int PRIMARY KEY) WITH (sharding = hash, shards = 5000)",
                "CREATE TABLE ranged (id int PRIMARY KEY)",
                "ALTER TABLE ranged SPLIT AT VALUES " + ",".join(f"({key})" for key in range(1, 5000)),
                *(f"INSERT INTO {table} SELECT generate_series(1, 1000)" for table in ("hashed", "ranged")))
    await_quiet(cluster)
    _, standby = standby_of(cluster)
    standby.kill()
    standby.start()
    standby.wait_for("SELECT count(*) FROM hashed JOIN ranged USING (id)", 1000)
    equal(standby.sql("""SELECT count(*) FROM aerolith.shards WHERE relation IN ('hashed'::regclass, 'ranged'::regclass)
        GROUP BY consensus_group"""), [(5000,), (5000,)])
    cluster.sql("DROP TABLE hashed, ranged")
    standby.wait_for("SELECT count(*) < 20 FROM aerolith.shards")


def test_a_group_for_each_node_stays_within_the_limit(cluster):
    # The size of a small shard is an estimate: before a flush it covers 64 rows, and afterwards whole blocks of 16 kB.
    cluster.sql("CREATE TABLE wide (id int PRIMARY KEY, v text) WITH (sharding = hash, shards = 120)",
                "INSERT INTO wide SELECT n, encode(sha512(n::text::bytea), 'hex') FROM generate_series(1, 20000) n")
    sizes = "SELECT count(*) FILTER (WHERE bytes > 0), sum(bytes) FROM aerolith.shards WHERE consensus_group > 1"
    wait_until(lambda: cluster.value("SELECT count(*) FROM aerolith.group_health") == 7,
               lambda: f"a group for each node; the nodes estimate {[node.sql(sizes) for node in cluster.nodes]}")
    cluster.wait_for("SELECT count(*) FROM aerolith.group_health WHERE state = 'healthy'", 7)
    await_quiet(cluster)


run_tests(Cluster(6, "--shard-size=64MB", timeout_scale=2))

"""Tests `aerolith cluster repair` with an empty group, with two groups at once, and with a witness."""
import signal
import subprocess

from servers import BINARY, WORK, Cluster, equal, run, run_tests, spawn, wait_until

HEALTHY = "SELECT bool_and(state IN ('healthy', 'vacant')) FROM aerolith.group_health"


def command(node, lost):
    return BINARY, "cluster", "repair", "--lost-nodes", ",".join(map(str, lost)), "--host", WORK, "--port", node.port


def start(size):
    """Returns a cluster whose commit groups have no node in common, and the voters of each group."""
    cluster = Cluster(size, timeout_scale=3)
    cluster.wait_for("""SELECT count(*), count(DISTINCT node) FROM aerolith.group_health, unnest(voters) node
        WHERE consensus_group > 1 AND state = 'healthy' AND cardinality(voters) = 3""", [(size, size)])
    return cluster, dict(cluster.sql("SELECT consensus_group, voters FROM aerolith.group_health"))


def lose(cluster, numbers):
    for number in numbers:
        cluster.nodes[number - 1].kill()
    running = [node for node in cluster.nodes if node.process]
    for node in running:
        node.wait_for("SELECT count(*) FROM aerolith.nodes WHERE connected", len(running))


def has_deleted_its_copy(node, group):
    log = node.log.read_text()
    return log.rfind(f"deleted the rows of commit group {group}") > log.rfind(f"installed a snapshot of commit group {group}")


def test_an_empty_group():
    cluster, voters = start(6)
    cluster.sql("CREATE TABLE t AS SELECT generate_series(1, 10) AS id")
    lose(cluster, voters[3][1:])
    run(*command(cluster.leader(), voters[3][1:]))
    cluster.wait_for(HEALTHY)
    equal(cluster.value("INSERT INTO t VALUES (11)", "SELECT count(*) FROM t"), 11)
    cluster.kill()


def test_all_nodes_of_the_group_with_the_spare_indexes():
    cluster, voters = start(6)
    cluster.wait_for("SELECT count(*) FROM aerolith.shards WHERE consensus_group = 3", 1)
    cluster.sql("CREATE TABLE kept AS SELECT 1 AS id", "CREATE TABLE t (id int PRIMARY KEY) WITH (sharding = hash, shards = 2)")
    # CREATE TABLE returns before group 3 owns its shard. If the group were lost then, UNDROP would rightly succeed.
    cluster.wait_for("""SELECT count(*), count(DISTINCT node), bool_and(state = 'complete') FROM aerolith.row_places
        WHERE relation = 't'::regclass""", [(6, 6, True)])
    cluster.sql("INSERT INTO t SELECT generate_series(1, 100)")
    # A repair would continue from the outdated copy of a former member.
    for number in voters[2]:
        wait_until(lambda: has_deleted_its_copy(cluster.nodes[number - 1], 3), f"node {number} to delete its copy")
    lose(cluster, voters[3])
    leader = cluster.leader()
    assert "drop the tables" in run(*command(leader, voters[3]), status=1)
    leader.sql("DROP TABLE t")
    leader.wait_for("SELECT state FROM aerolith.group_health WHERE consensus_group = 3", "vacant")
    for node in voters[3]:
        leader.sql(f"ALTER NODE {node} REMOVE")
    leader.wait_for("SELECT count(*) FROM aerolith.group_health WHERE consensus_group = 3", 0)
    for number in voters[2]:
        cluster.nodes[number - 1].fails("72000", "UNDROP TABLE t")
    for _ in range(3):
        cluster.add_node("--timeout-scale=3")
    leader.wait_for("""SELECT count(*) FROM aerolith.shards JOIN aerolith.group_health USING (consensus_group)
        WHERE consensus_group > 3 AND state = 'healthy' AND start_key = '\\x40000000'""", 1)
    leader.wait_for("SELECT count(*) FROM aerolith.jobs WHERE kind = 'shard move' AND state = 'running'", 0)
    equal(leader.value("TABLE kept"), 1)
    cluster.kill()


def test_two_groups_while_the_leader_restarts():
    cluster, voters = start(9)
    cluster.sql("CREATE TABLE t (id int PRIMARY KEY) WITH (sharding = 'hash', shards = 3)",
                "INSERT INTO t SELECT generate_series(1, 300)")
    cluster.wait_for("SELECT count(*) FROM aerolith.relation_groups WHERE relation = 't'::regclass", 3)
    for node in cluster.nodes:
        node.wait_for("SET read_from = local; SELECT count(*) FROM t", 300)
    # The system group keeps its quorum.
    lost = [node for group in (3, 4) for node in sorted(voters[group], key=lambda each: each in voters[1])[:2]]
    lose(cluster, lost)
    leader = cluster.leader()
    gateway = next(node for node in cluster.nodes if node.process and node is not leader)
    first = spawn(*command(gateway, lost), stderr=subprocess.PIPE)
    assert "NOTICE" in first.stderr.readline()
    first.send_signal(signal.SIGKILL)
    first.wait()
    leader.kill()
    leader.start()
    run(*command(gateway, lost))
    cluster.wait_for(HEALTHY)
    cluster.wait_for("SELECT count(*) FROM t", 300)
    cluster.kill()


def test_half_of_the_nodes_of_a_reference_table():
    cluster, voters = start(6)
    cluster.sql("CREATE TABLE rate WITH (replicas = 'all') AS SELECT generate_series(1, 10) AS id")
    cluster.wait_for("""SELECT cardinality(voters) FROM aerolith.group_health JOIN aerolith.relation_groups
        USING (consensus_group) WHERE relation = 'rate'::regclass""", 6)
    for node in cluster.nodes:
        node.wait_for("SET read_from = local; SELECT count(*) FROM rate", 10)
    cluster.wait_for("SELECT cardinality(voters) FROM aerolith.group_health WHERE consensus_group = 1", 5)
    system = set(cluster.value("SELECT voters FROM aerolith.group_health WHERE consensus_group = 1"))
    # The system group keeps its quorum, and each other group a replica.
    lost = [*set(range(1, 7)) - system, *(max(system & set(voters[group])) for group in (2, 3))]
    lose(cluster, lost)
    run(*command(cluster.leader(), lost))
    cluster.wait_for(HEALTHY)
    equal(cluster.leader().value("INSERT INTO rate VALUES (11)", "SELECT count(*) FROM rate"), 11)
    cluster.kill()


def test_only_the_member_of_a_group_with_a_witness_survives():
    cluster = Cluster(5, timeout_scale=3)
    cluster.sql("CREATE TABLE t (id int PRIMARY KEY) WITH (replicas = 2)", "INSERT INTO t SELECT generate_series(1, 10)")
    members = "FROM aerolith.replicas JOIN aerolith.relation_groups USING (consensus_group) WHERE relation = 't'::regclass"
    cluster.wait_for(f"SELECT role, count(*) {members} GROUP BY 1 ORDER BY 1", [("voter", 2), ("witness", 1)])
    cluster.wait_for(HEALTHY)
    survivor, *lost = [row[0] for row in cluster.sql(f"SELECT node {members} ORDER BY role")]
    cluster.nodes[survivor - 1].wait_for("SET read_from = local; SELECT count(*) FROM t", 10)
    lose(cluster, lost)
    assert "table public.t may lack" in run(*command(cluster.leader(), lost))
    cluster.wait_for(HEALTHY)
    equal(cluster.value("INSERT INTO t VALUES (11)", "SELECT count(*) FROM t"), 11)
    cluster.kill()


run_tests()

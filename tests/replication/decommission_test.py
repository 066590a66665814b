"""Tests the health views, `cluster status`, `check-stop` and `decommission` on six nodes, obeying their messages."""
import shutil
import subprocess

from servers import BINARY, HANG_TIMEOUT, WORK, Cluster, equal, run, run_tests, spawn, wait_until

ROWS = "SELECT (SELECT count(*) FROM early), count(*), sum(id) FROM item"
HEALTHY = "SELECT bool_and(state IN ('healthy', 'vacant')) FROM aerolith.group_health"


class GrownCluster(Cluster):
    """A cluster whose first node has had a table as a standalone server."""

    def _start_member(self, number, node):
        if number == 1:
            node.start()
            node.sql("CREATE TABLE early AS SELECT generate_series(1, 10) AS id")
            node.stop()
        super()._start_member(number, node)


def command(node, *arguments):
    return BINARY, "cluster", *arguments, "--host", WORK, "--port", node.port


def output_of(node, *arguments):
    return subprocess.run([*map(str, command(node, *arguments))], text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, timeout=HANG_TIMEOUT).stdout


def await_output(text, node, *arguments):
    """Repeats a command that changes nothing. Its answer depends on whether the other nodes have caught up."""
    wait_until(lambda: text in output_of(node, *arguments), f"{arguments} to print {text!r}")


def start_removal(node):
    """Starts to decommission node 6, and returns the command once it waits for node 5."""
    process = spawn(*command(node, "decommission", 6), stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert any("so start or remove node 5" in line for line in process.stdout)
    return process


def members_of(node, group):
    return node.value(f"SELECT voters FROM aerolith.group_health WHERE consensus_group = {group}")


def discard(node):
    node.kill()
    shutil.rmtree(node.data)


def test_status_reports_the_weakest_group(cluster):
    first = cluster.nodes[0]
    first.wait_for("""SELECT count(*), count(DISTINCT node) FROM aerolith.group_health, unnest(voters) node
        WHERE consensus_group > 1 AND state = 'healthy' AND cardinality(voters) = 3""", [(6, 6)])
    first.sql("CREATE TABLE item (id int PRIMARY KEY, v text) WITH (sharding = hash, shards = 4)",
              "INSERT INTO item SELECT i, repeat(md5(i::text), 8) FROM generate_series(1, 2000) i", "CREATE ROLE plain")
    first.create_database("spare").sql("CREATE TABLE emptied (id int PRIMARY KEY) WITH (sharding = hash, shards = 4)")
    await_output("available if no more than 1 of them is lost", first, "status")
    first.wait_for("""SELECT relation::text, array_agg(consensus_group ORDER BY consensus_group),
        min(cardinality(nodes)) FROM aerolith.relation_groups WHERE relation::text IN ('early', 'item')
        GROUP BY 1 ORDER BY 1""", [("early", [2], 3), ("item", [2, 3], 3)])
    equal(first.value("SELECT count(DISTINCT node) FROM aerolith.row_places WHERE relation = 'early'::regclass"), 3)
    equal(first.value("SET ROLE plain", "SELECT min(fault_tolerance) FROM aerolith.group_health"), 1)
    first.fails("42501", "SET ROLE plain", "SELECT aerolith.check_stop(1)")
    first.fails("22023", "SELECT aerolith.check_stop(9)")


def test_a_group_that_is_down_keeps_its_nodes_and_gets_no_shards(cluster):
    observer = cluster.nodes[members_of(cluster, 2)[0] - 1]
    one, two, survivor = members_of(observer, 3)
    await_output("can be stopped now", observer, "check-stop", one)
    cluster.nodes[one - 1].stop()
    observer.wait_for("SELECT state FROM aerolith.group_health WHERE consensus_group = 3", "under-replicated")
    run(*command(observer, "check-stop", two), status=1)
    await_output("commit group 3 would be unavailable", observer, "check-stop", two)
    assert "A quorum of" in run(*command(observer, "quarantine", "--node", two), status=1)
    cluster.nodes[two - 1].kill()
    observer.wait_for("SELECT min(value) FROM aerolith.node_metrics WHERE name = 'commit_groups_down'", 1)
    observer.wait_for("SELECT count(*) FROM aerolith.nodes WHERE is_leader AND connected", 1)
    status = run(*command(observer, "status"))
    assert "database postgres: public.item\n" in status and f"Start node {one}" in status, status
    assert "decommission" not in status and "stays available" not in status, status
    for number in one, two, survivor:
        assert "commit group 3, which is down" in run(*command(observer, "decommission", "--node", number), status=1)
    observer.sql("CREATE TABLE later (id int PRIMARY KEY) WITH (sharding = hash, shards = 4)")
    groups = observer.sql("SELECT DISTINCT consensus_group FROM aerolith.shards WHERE relation = 'later'::regclass")
    equal(groups, [(2,)])
    spare = observer.database("spare")
    spare.sql("TRUNCATE emptied")
    spare.wait_for("SELECT consensus_group FROM aerolith.relation_groups WHERE relation = 'emptied'::regclass", 2)
    # A voter that has lost its data must not count as running.
    wiped = cluster.nodes[one - 1]
    kept = wiped.data.rename(f"{wiped.data}.kept")
    shutil.copytree(kept / "cluster", wiped.data / "cluster", ignore=lambda _, names: [
        name for name in names if not name.endswith((".conf", ".crt", ".key"))])
    wiped.start(wait=False)
    equal(wiped.process.wait(HANG_TIMEOUT), 1)
    shutil.rmtree(wiped.data)
    kept.rename(wiped.data)
    for number in one, two:
        cluster.nodes[number - 1].start()
    observer.wait_for(HEALTHY)
    observer.wait_for(ROWS, [(10, 2000, 2001000)])


def test_a_removal_waits_for_the_rows_and_can_be_cancelled(cluster):
    first = cluster.nodes[0]
    first.sql("ALTER NODE 6 SET (disk = 'ssd')",
              "CREATE TABLE single WITH (replicas = 1, placement = 'disk=ssd') AS SELECT 7 AS id")
    first.wait_for("SELECT nodes FROM aerolith.relation_groups WHERE relation = 'single'::regclass", [([6],)])
    cluster.leader().wait_for("SELECT count(*) FROM aerolith.group_health WHERE voters = '{6}'", 1)
    assert "No other node can take its replica" in run(*command(first, "decommission", 6), status=1)
    # The only other node with the label is down, so the rows have nowhere to go yet.
    cluster.nodes[4].stop()
    first.wait_for("SELECT aerolith.label_node(5, 'disk=ssd') IS NOT NULL")
    waiting = start_removal(first)
    running = "SELECT job FROM aerolith.jobs WHERE kind = 'node removal' AND state = 'running'"
    first.wait_for("SELECT count(*) FROM aerolith.nodes WHERE is_leader AND state = 'active'", 1)
    first.wait_for(f"SELECT EXISTS ({running} AND node = (SELECT node FROM aerolith.nodes WHERE is_leader))")
    first.sql(f"CANCEL JOB {first.value(running + ' ORDER BY job DESC')}")
    assert "was cancelled" in waiting.stdout.read()
    equal(waiting.wait(), 1)
    equal(first.value("SELECT state FROM aerolith.nodes WHERE node = 6"), "active")


def test_a_removal_continues_without_its_client_and_its_leader(cluster):
    first = cluster.nodes[0]
    waiting = start_removal(first)
    first.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query = 'ALTER NODE 6 REMOVE'")
    assert "The removal continues" in waiting.stdout.read()
    equal(waiting.wait(), 1)
    first.wait_for("SELECT count(*) FROM aerolith.nodes WHERE is_leader AND state = 'active'", 1)
    leader = cluster.leader()
    leader.kill()
    leader.start()
    await_output("Node 6 is being removed; do not stop it yet", first, "status")
    cluster.nodes[4].start()
    first.wait_for("SELECT count(*) FROM aerolith.nodes WHERE node = 6", 0)
    assert "You can stop its process and delete its data" in run(*command(first, "decommission", 6))
    assert "has been removed" in run(*command(first, "check-stop", 6))
    discard(cluster.nodes[5])
    first.wait_for("TABLE single", [(7,)])


def test_the_cluster_shrinks_as_fast_as_the_messages_allow(cluster):
    first = cluster.nodes[0]
    first.wait_for(HEALTHY)
    first.sql("ALTER NODE 1 SET (disk = 'ssd')")
    for number, asked in (5, first), (4, cluster.nodes[3]):
        output = output_of(asked, "decommission", number)
        if "Repeat the command" in output:  # A node can be cut off before it learns of its own removal.
            output = output_of(first, "decommission", number)
        assert "You can stop its process and delete its data" in output, output
        discard(cluster.nodes[number - 1])
    first.wait_for(ROWS, [(10, 2000, 2001000)])
    first.wait_for("TABLE single", [(7,)])
    await_output("3 nodes: ", first, "status")
    assert "the minimum is three" in run(*command(first, "decommission", 3), status=1)


run_tests(GrownCluster(6, timeout_scale=3))

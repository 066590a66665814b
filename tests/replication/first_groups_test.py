"""Tests how a new cluster gets its first commit groups, and further ones while it is in use."""
import contextlib
import random
import threading
from concurrent.futures import ThreadPoolExecutor

from servers import Cluster, Node, equal, run_tests, wait_until

SLOW = "--timeout-scale=5"
GROUPS = "SELECT count(*) FROM aerolith.raft_groups WHERE consensus_group > 1"


def begin(node, statements, isolation="READ COMMITTED"):
    cursor = node.connect().cursor()
    cursor.execute(f"BEGIN ISOLATION LEVEL {isolation}; {statements}")
    return cursor


@contextlib.contextmanager
def transfers(cluster):
    """Runs transfers at three nodes without retries, and checks that exactly the acknowledged ones took effect."""
    cluster.sql("CREATE TABLE account (id int PRIMARY KEY, balance int, changes int) WITH (sharding = hash, shards = 4)",
                "INSERT INTO account SELECT generate_series(0, 9), 0, 0")
    stopped, acknowledged = threading.Event(), []

    def client(node):
        cursor = node.connect().cursor()
        while not stopped.wait(0.05):
            update = "UPDATE account SET balance = balance + %s, changes = changes + 1 WHERE id = %s;"
            first, second = sorted(random.sample(range(10), 2))
            cursor.execute(2 * update, (1, first, -1, second))
            acknowledged.append(node)
            cursor.execute("SELECT count(*), sum(balance) FROM account")
            equal(cursor.fetchall(), [(10, 0)])

    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(client, node) for node in cluster.nodes[:3]]
        try:
            yield
            goal = len(acknowledged) + 10
            wait_until(lambda: len(acknowledged) >= goal or any(each.done() for each in clients), "more transfers")
        finally:
            stopped.set()
    for each in clients:
        each.result()
    equal(cluster.value("SELECT sum(changes) FROM account"), 2 * len(acknowledged))


def test_the_sixth_node_adds_a_group_beside_open_transactions():
    cluster = Cluster(3)
    first, second, third = cluster.nodes
    cluster.sql("CREATE TABLE item (id int PRIMARY KEY, n int)", "INSERT INTO item SELECT generate_series(1, 6), 0")
    begin(first, "UPDATE item SET n = 1 WHERE id = 1; PREPARE TRANSACTION 'before'")
    writer = begin(second, "UPDATE item SET n = 1 WHERE id = 2")
    preparer = begin(third, "UPDATE item SET n = 1 WHERE id = 3")
    serial = begin(third, "UPDATE item SET n = 1 WHERE id = 4", "SERIALIZABLE")
    begin(second, "SELECT n FROM item WHERE id = 5; UPDATE item SET n = 1 WHERE id = 6; PREPARE TRANSACTION 'skew'",
          "SERIALIZABLE")
    reader = begin(second, "DECLARE c CURSOR FOR SELECT n FROM item; FETCH c", "REPEATABLE READ")
    equal(first.value(GROUPS), 1)
    with transfers(cluster):
        for count in 4, 5, 6:
            cluster.add_node(SLOW)
            cluster.wait_for("SELECT count(*) FROM aerolith.nodes WHERE role IN ('voter', 'standby')", count)
        last = cluster.nodes[5]
        last.wait_for(GROUPS, 2)
        last.wait_for("SELECT sum(n) FROM item", 0)
        for key in 1, 2, 3, 4:
            last.fails("55P03", f"SELECT FROM item WHERE id = {key} FOR UPDATE NOWAIT")
        last.fails("40001", "BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT n FROM item WHERE id = 6",
                   "UPDATE item SET n = 1 WHERE id = 5", "COMMIT")
        preparer.execute("PREPARE TRANSACTION 'after'")
        serial.execute("COMMIT")
        writer.execute("INSERT INTO item VALUES (7, 1); COMMIT")
        last.sql("COMMIT PREPARED 'before'", "ROLLBACK PREPARED 'skew'")
        last.fails("55P03", "SET lock_timeout = '1s'", "UPDATE item SET n = 9 WHERE id = 3")
        last.sql("COMMIT PREPARED 'after'")
        wait_until(lambda: any("deleted the rows of commit group 2" in node.log.read_text() for node in cluster.nodes),
                   "a node to leave the first group")
    reader.execute("FETCH ALL c")
    equal(reader.fetchall(), 5 * [(0,)])
    reader.execute("SELECT sum(n) FROM item")
    equal(reader.fetchall(), [(0,)])
    equal(last.value("SELECT array_agg(n ORDER BY id) FROM item"), [1, 1, 1, 1, 0, 0, 1])
    cluster.kill()


def test_a_placement_adds_a_group_within_a_transaction():
    cluster = Cluster(4, timeout_scale=3)
    cluster.sql("CREATE TABLE item (id int PRIMARY KEY)", *(f"ALTER NODE {n} SET (region = 'eu')" for n in (1, 2, 3)))
    outside = cluster.nodes[3]
    cluster.nodes[1].sql("BEGIN", "INSERT INTO item VALUES (1)",
                         "CREATE TABLE secret (word text) WITH (placement = 'region=eu')",
                         "INSERT INTO secret VALUES ('xylophone')", "COMMIT")
    equal(outside.sql("SELECT * FROM item, secret"), [(1, "xylophone")])
    cluster.kill()
    stores = [any(b"xylophone" in file.read_bytes() for file in node.data.rglob("*") if file.is_file())
              for node in cluster.nodes]
    assert any(stores) and not stores[3], stores


def test_a_standalone_node_founds_a_cluster_with_its_rows_options_and_prepared_transactions():
    founder = Node(SLOW)
    founder.sql("CREATE TABLE item WITH (replicas = 1) AS SELECT generate_series(1, 100) n",
                *(f"CREATE TABLE {name} AS SELECT 1 n" for name in ("written", "locked", "unlocked")))
    founder.sql("BEGIN", "UPDATE written SET n = n + 1", "SELECT FROM locked FOR KEY SHARE", "SELECT FROM unlocked",
                "PREPARE TRANSACTION 'early'")
    founder.stop()

    class FoundedCluster(Cluster):
        def node_class(self, *options, start):
            return founder if founder.process is None else Node(*options, start=start)

    cluster = FoundedCluster(1)
    second = cluster.add_node(SLOW)
    second.wait_for("SELECT sum(n) FROM item", 5050)
    for node in cluster.nodes:
        equal(node.value("SELECT n FROM written"), 1)
        for statement in "UPDATE written SET n = n + 10", "DELETE FROM locked":
            node.fails("55P03", "SET lock_timeout = '200ms'", statement)
        node.sql("UPDATE unlocked SET n = n + 1")
    second.sql("COMMIT PREPARED 'early'", "DELETE FROM locked")
    equal(second.value("UPDATE written SET n = n + 10 RETURNING n"), 12)
    cluster.kill()


def test_the_cluster_keeps_the_highest_minimum_of_groups():
    cluster = Cluster(1, timeout_scale=2)
    node = cluster.nodes[0]
    node.sql("CREATE TABLE item AS SELECT 1 n")
    for options in ["--commit-groups=3"], []:
        node.stop()
        node.command += options
        node.start()
        del node.command[len(node.command) - len(options):]
        node.wait_for(GROUPS, 3)
        equal(node.value("SELECT n FROM item"), 1)
    cluster.kill()


run_tests()

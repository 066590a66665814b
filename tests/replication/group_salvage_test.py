"""Tests what one node of a cluster with commit groups can repair, read and recover."""
import contextlib
import random
import shutil
import threading

import psycopg2

from servers import BINARY, PG_BIN, Cluster, Node, equal, is_failover_error, run, run_tests, wait_until

LOCAL = "-c read_from=local"
TOTAL = "SELECT count(*), sum(balance) FROM account"
NOTES = "SELECT id, body FROM note ORDER BY id"
ACCEPT = "--accept-incomplete-tables"
KEEP, DISCARD = "--uncertain-transactions=keep", "--uncertain-transactions=discard"
LATER_NOTES = [(2, "x"), (4, "c")]
FIRST_NOTES = [(1, "a"), (2, "b"), (3, "c")]


def retry(node, statement):
    """Returns the rows of an idempotent statement. Repeats it after a failover, and while a node is not ready."""

    def attempt():
        try:
            return [node.sql(statement)]
        except psycopg2.Error as error:
            if not is_failover_error(error) and error.pgcode != "55000":
                raise

    return wait_until(attempt, statement)[0]


def locally(node):
    database = node.database("postgres")
    database.conninfo += f" options='{LOCAL} -caerolith.announced_version=15'"
    return database


def point_file(node):
    return node.data / "cluster" / "recovery-point"


def await_point(node):
    """Returns a recovery point of the node that has all earlier commits, and the groups that use all nodes."""
    mark = random.randrange(1 << 30)
    retry(node, f"UPDATE account SET mark = {mark}")
    locally(node).wait_for(f"SELECT bool_and(mark = {mark}) FROM account")
    wait_until(point_file(node).exists, "a recovery point")
    seen = []

    def is_recent():
        point = point_file(node).read_bytes()
        if len(point) >= 84 and point not in seen:  # the size with two groups
            seen.append(point)
        return len(seen) == 3

    wait_until(is_recent, "a newer recovery point")
    return seen[-1]


def recover(survivor, *options, status=0):
    """Returns the command's output, the tables that it lists as incomplete, and the recovered server."""
    node = Node(start=False)
    output = run(BINARY, "cluster", "recover", "--data-dir", survivor.data, "--into", node.data, *options, status=status)
    return output, {line.split(".")[-1] for line in output.splitlines() if "INCOMPLETE" in line}, node


def test_a_split_table_uses_both_groups(cluster):
    retry(cluster, "CREATE TABLE IF NOT EXISTS account (id int PRIMARY KEY, balance int, mark int)")
    retry(cluster, "ALTER TABLE account SPLIT AT VALUES (10)")
    retry(cluster, "INSERT INTO account SELECT generate_series(0, 19), 100 ON CONFLICT DO NOTHING")
    cluster.wait_for("SELECT count(DISTINCT consensus_group) FROM aerolith.shards WHERE relation = 'account'::regclass", 2)


def test_a_corrupt_store_is_replaced(cluster):
    node = cluster.nodes[2]
    await_point(node)
    node.stop()
    (node.data / "store.unsound").touch()
    node.start()
    for group in 2, 3:
        wait_until(lambda: f"installed a snapshot of commit group {group}" in node.log.read_text().split("was corrupt")[1])
    await_point(node)


def test_a_mode_change_keeps_the_rows(cluster):
    retry(cluster, "ALTER CLUSTER SET replication TO unsigned")
    for node in cluster.nodes:
        wait_until(lambda: "mode has changed" in node.log.read_text(), "the restart")
    for node in cluster.nodes:
        node.wait_for(TOTAL, [(20, 2000)])


def test_a_survivor_reads_whole_transactions(cluster):
    for table in "note", "emptied", "dropped", "elsewhere":
        options = "WITH (replicas = 3)" if table == "elsewhere" else ""
        retry(cluster, f"CREATE TABLE IF NOT EXISTS {table} (id int PRIMARY KEY, body text UNIQUE) {options}")
        retry(cluster, f"INSERT INTO {table} VALUES (1, 'a'), (2, 'b'), (3, 'c') ON CONFLICT DO NOTHING")
    lacking = """SELECT node FROM aerolith.nodes
                 EXCEPT SELECT node FROM aerolith.row_places WHERE relation = 'elsewhere'::regclass"""
    [(number,)] = wait_until(lambda: len(rows := retry(cluster, lacking)) == 1 and rows, "a node without the table")
    survivor = cluster.survivor = cluster.nodes[number - 1]
    cluster.early_point = await_point(survivor)
    retry(cluster, """DELETE FROM note WHERE id = 1; UPDATE note SET body = 'x' WHERE id = 2;
                      UPDATE note SET id = 4 WHERE id = 3; TRUNCATE emptied; DROP TABLE IF EXISTS dropped""")
    # In this copy, one group has been idle since the point, which the node cannot tell from a lag.
    locally(survivor).wait_for(NOTES, LATER_NOTES)
    survivor.stop()
    cluster.copy = Node(start=False)
    shutil.copytree(survivor.data, cluster.copy.data)
    point_file(cluster.copy).write_bytes(cluster.early_point)
    survivor.start()
    await_point(survivor)

    commits, stopping = [], threading.Event()

    def transfer(node, key):
        while not stopping.is_set():
            with contextlib.suppress(psycopg2.Error):
                commits.append(node.sql(f"UPDATE account SET balance = balance + id / 10 * 2 - 1 WHERE id % 10 = {key}"))

    others = [node for node in cluster.nodes if node is not survivor]
    for key, node in enumerate(others):
        threading.Thread(target=transfer, args=(node, key), daemon=True).start()
    wait_until(lambda: len(commits) >= 20, "transfers")
    for node in others:
        node.process.kill()
    stopping.set()
    equal(locally(survivor).sql(TOTAL), [(20, 2000)])
    assert "2\tx\n4\tc\n" in run(PG_BIN / "pg_dump", "-T", "elsewhere", locally(survivor).conninfo)
    survivor.kill()


def test_recovery_names_the_missing_tables(cluster):
    assert "postgres.public.elsewhere" in recover(cluster.survivor, status=1)[0]
    _, incomplete, node = recover(cluster.survivor, ACCEPT, KEEP)
    equal(incomplete, {"elsewhere"})
    node.start()
    equal(node.sql(TOTAL), [(20, 2000)])
    equal(node.sql("INSERT INTO note VALUES (5, 'a')", NOTES), [(2, "x"), (4, "c"), (5, "a")])
    node.kill()


def test_later_commits_of_all_groups_prove_the_earlier_ones(cluster):
    point_file(cluster.survivor).write_bytes(cluster.early_point)
    node = recover(cluster.survivor, ACCEPT, DISCARD)[2]
    node.start()
    equal((node.sql(NOTES), node.sql(TOTAL)), (LATER_NOTES, [(20, 2000)]))
    node.kill()


def test_uncertain_transactions_are_kept_on_request(cluster):
    assert KEEP in recover(cluster.copy, ACCEPT, status=1)[0]
    output, _, node = recover(cluster.copy, ACCEPT, KEEP)
    assert "were kept" in output, output
    node.start()
    equal((node.sql(NOTES), node.sql("TABLE emptied")), (LATER_NOTES, []))
    node.kill()


def test_uncertain_transactions_are_rolled_back_on_request(cluster):
    output, incomplete, node = recover(cluster.copy, ACCEPT, DISCARD)
    assert "rolled back" in output and incomplete == {"elsewhere"}, output
    node.start()
    node.sql("VACUUM FULL")
    for table in "note", "emptied", "dropped":
        equal(node.sql(NOTES.replace("note", table)), FIRST_NOTES)
    node.fails("23505", "INSERT INTO note VALUES (5, 'b')")
    node.sql("INSERT INTO note VALUES (4, 'x')")
    equal(node.sql("SELECT DISTINCT balance FROM account"), [(100,)])
    node.kill()


def test_a_corrupt_point_makes_all_tables_incomplete(cluster):
    point_file(cluster.survivor).write_bytes(bytes([cluster.early_point[0] ^ 1]) + cluster.early_point[1:])
    equal(recover(cluster.survivor, ACCEPT)[1], {"account", "note", "emptied", "elsewhere"})


def test_a_node_that_starts_alone_reads_at_its_point(cluster):
    for node in cluster.nodes:
        node.kill()
        node.start(wait=False)
    survivor = cluster.survivor
    await_point(survivor)
    survivor.stop()
    cluster.kill()
    point_file(survivor).write_bytes(cluster.early_point)
    survivor.start(wait=False)
    equal(retry(locally(survivor), NOTES), FIRST_NOTES)
    equal(locally(survivor).sql(TOTAL), [(20, 2000)])
    equal(locally(survivor).sql("TABLE emptied"), FIRST_NOTES)
    assert "1\ta\n" in run(PG_BIN / "pg_dump", "-t", "emptied", locally(survivor).conninfo)


run_tests(Cluster(4, "--commit-groups=2", timeout_scale=3))

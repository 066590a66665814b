"""Tests how the rows of commit groups follow a cluster that grows and shrinks, and their digests and receipts."""
import contextlib
import itertools

import psycopg2

from servers import BINARY, WORK, Cluster, equal, is_failover_error, run, run_tests, wait_until

OPTIONS = "--timeout-scale=2", "--commit-groups=2"


def retry(node, statement):
    """Returns the rows of an idempotent statement. Repeats it after a failover."""

    def attempt():
        try:
            return [node.sql(statement)]
        except psycopg2.Error as error:
            if not is_failover_error(error):
                raise

    return wait_until(attempt, statement)[0]


def wait_for_copies(cluster, expected):
    """Takes digests until `expected` lists the sets of nodes that agree on the table's shards."""
    seen, polls = None, itertools.count(9)

    def matches():
        nonlocal seen
        # A new round replaces the older ones, so slow nodes get more and more time to answer.
        if (next(polls) ** 0.5).is_integer():
            retry(cluster, "SELECT aerolith.take_digests()")
        equal(retry(cluster, "SELECT * FROM aerolith.digests WHERE NOT agrees"), [])
        seen = retry(cluster, """SELECT DISTINCT index, string_agg(node::text, '' ORDER BY node)
            FROM aerolith.digests JOIN aerolith.shards USING (shard_id)
            WHERE agrees AND relation = 'item'::regclass GROUP BY index, shard_id""")
        return any({nodes for index, nodes in seen if index == round and index > first} == expected for round, _ in seen)

    [(first,)] = retry(cluster, "SELECT coalesce(max(index), 0) FROM aerolith.digests")
    wait_until(matches, lambda: f"copies on {expected}; the digests show {seen}")


def test_a_node_deletes_the_rows_of_a_group_that_it_leaves(cluster):
    retry(cluster, "CREATE TABLE IF NOT EXISTS item (id int PRIMARY KEY, n int)")
    retry(cluster, "ALTER TABLE item SPLIT AT VALUES (100), (200), (300)")
    retry(cluster, "INSERT INTO item SELECT generate_series(1, 400), 1 ON CONFLICT DO NOTHING")
    for _ in range(3):
        cluster.add_node(OPTIONS[0])
    wait_for_copies(cluster, {"123", "456"})
    for node in cluster.nodes[:3]:
        wait_until(lambda: "deleted the rows of commit group 3" in node.log.read_text(), "the deletion")
    retry(cluster, "UPDATE item SET n = 2")
    retry(cluster.nodes[5], "SELECT aerolith.scrub()")


def test_a_node_gets_the_rows_back_from_a_snapshot(cluster):
    retry(cluster.nodes[1], "CHECKPOINT")  # Otherwise the crash could undo the deletion, which is not flushed at once.
    cluster.nodes[1].kill()
    cluster.nodes[1].start(wait=False)
    for number in 6, 5, 4:

        def is_removed():
            with contextlib.suppress(psycopg2.Error):
                cluster.sql(f"ALTER NODE {number} REMOVE")
            return not retry(cluster, f"SELECT 1 FROM aerolith.nodes WHERE node = {number}")

        wait_until(is_removed, f"the removal of node {number}")
    wait_for_copies(cluster, {"123"})
    for node in cluster.nodes[:3]:
        assert "installed a snapshot of commit group 3" in node.log.read_text()
        equal(retry(node, "SELECT count(*), sum(n) FROM item"), [(400, 800)])


def test_a_receipt_proves_a_row_of_each_group(cluster):
    retry(cluster, "UPDATE item SET n = 3 WHERE id % 100 = 0")
    retry(cluster, "DELETE FROM item WHERE id = 300")
    for node, key in zip(cluster.nodes, (100, 200, 300)):
        [(receipt,)] = retry(node, f"SELECT aerolith.row_receipt('item', {key})::text")
        (WORK / "receipt.json").write_text(receipt)
        assert "is valid" in run(BINARY, "verify", WORK / "receipt.json", "--ca", cluster.authority / "ca.crt")


run_tests(Cluster(3, OPTIONS[1], timeout_scale=2))

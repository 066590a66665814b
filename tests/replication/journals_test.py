"""Tests changes, notifications and transaction IDs on six nodes; see docs/internals/journals.md."""
import contextlib
import re
import select
import time
from concurrent.futures import ThreadPoolExecutor

from servers import Cluster, equal, run_tests, wait_until

CHANGES = "SELECT data FROM pg_logical_slot_get_changes('s', NULL, NULL)"
KEYS = 1, 1001  # in different groups


def start_cluster():
    cluster = Cluster(6, "--commit-groups=2", "--raft-threads=3", timeout_scale=3)
    cluster.wait_for("""SELECT count(*), count(DISTINCT node), bool_and(role = 'voter') FROM aerolith.replicas
        WHERE consensus_group > 1""", [(6, 6, True)])
    cluster.sql("CREATE TABLE item (id int PRIMARY KEY, n int)", "ALTER TABLE item SPLIT AT VALUES (1000)",
                f"INSERT INTO item VALUES ({KEYS[0]}, 0), ({KEYS[1]}, 0)",
                "SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
    equal(cluster.value("SELECT count(DISTINCT consensus_group) FROM aerolith.shards WHERE relation = 'item'::regclass"), 2)
    return cluster


def listen(node):
    connection = node.connect()
    connection.cursor().execute("LISTEN news")
    return connection


def received(connection, count):
    """Waits for `count` notifications, without sending a statement, and returns the payloads of all that have arrived."""

    def has_all():
        select.select([connection], [], [], 0.1)
        connection.poll()
        return len(connection.notifies) >= count

    wait_until(has_all, lambda: f"{count} notifications; {len(connection.notifies)} have arrived")
    payloads = [int(each.payload) for each in connection.notifies]
    connection.notifies.clear()
    return payloads


def write(nodes, numbers):
    """Commits each number with a notification and a transaction ID, in turn on each node and in each group."""
    cursors, ids = [node.connect().cursor() for node in nodes], []
    for number in numbers:
        cursor = cursors[number % len(cursors)]
        cursor.execute(f"""UPDATE item SET n = {number} WHERE id = {KEYS[number % 5 % 2]};
                           NOTIFY news, '{number}'; SELECT pg_current_xact_id()::text""")
        ids.append(cursor.fetchone()[0])
    return ids


def recorded(node):
    return [int(match[1]) for data, in node.sql(CHANGES) if (match := re.search(r"n\[integer\]:(\d+)", data))]


@contextlib.contextmanager
def system_entries(cluster, expected):
    """Checks the number of entries that the system group logs meanwhile."""
    index = "SELECT applied_index FROM aerolith.raft_groups WHERE consensus_group = 1"
    before, began = cluster.value(index), time.monotonic()
    yield
    # The oracle logs a few marks each second, and IDs are reserved in blocks.
    logged = cluster.value(index) - before
    assert logged < expected + 50 + 10 * (time.monotonic() - began), logged


def test_serializable_commits_across_any_groups_avoid_the_system_log(_):
    cluster = Cluster(3, "--commit-groups=3")
    cluster.sql("CREATE TABLE account (id int PRIMARY KEY, n int)", "ALTER TABLE account SPLIT AT VALUES (10), (20)",
                "INSERT INTO account SELECT g, 0 FROM generate_series(0, 29) g")
    cluster.wait_for("""SELECT count(DISTINCT consensus_group) FROM aerolith.shards WHERE relation = 'account'::regclass
        AND NOT EXISTS (SELECT FROM aerolith.row_places WHERE state <> 'complete')""", 3)
    with system_entries(cluster, 0):
        cluster.sql("SET default_transaction_isolation = serializable", *(
            f"UPDATE account SET n = n + 1 WHERE id IN ({k % 3 * 10}, {(k + 1) % 3 * 10})" for k in range(450)))
    equal(cluster.value("SELECT sum(n) FROM account"), 900)
    cluster.kill()


def test_snapshots_wait_for_a_system_commit_without_logging_entries(cluster):
    cursor = cluster.nodes[0].connect().cursor()
    with system_entries(cluster, 200), ThreadPoolExecutor(6) as pool:
        writer = pool.submit(lambda: [cursor.execute(f"COMMENT ON TABLE item IS '{n}'") for n in range(200)])

        def read(node):
            reader = node.connect().cursor()
            while not writer.done():
                reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1; COMMIT")
        list(pool.map(read, cluster.nodes[1:]))
        writer.result()


def test_records_arrive_in_commit_order_without_the_system_log(cluster):
    numbers, listeners = list(range(300)), [listen(cluster.nodes[0]), listen(cluster.nodes[5])]
    with system_entries(cluster, 0):
        write(cluster.nodes, numbers)
    for listener in listeners:
        equal(received(listener, len(numbers)), numbers)
    equal(recorded(cluster.nodes[3]), numbers)


def test_transaction_ids_end_with_their_commits(cluster):
    reader, aborted = cluster.nodes[1].connect().cursor(), cluster.nodes[2].connect().cursor()
    [early] = write(cluster.nodes, [3])
    reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM item")
    [late] = write(cluster.nodes, [4])
    reader.execute("SELECT pg_visible_in_snapshot(id::xid8, pg_current_snapshot()), pg_xact_status(id::xid8) "
                   "FROM unnest(%s) id", [[early, late]])
    equal(reader.fetchall(), [(True, "committed"), (False, "committed")])
    reader.execute("COMMIT")
    aborted.execute("BEGIN; UPDATE item SET n = -1; SELECT pg_current_xact_id()::text")
    status = f"SELECT pg_xact_status('{aborted.fetchone()[0]}')"
    equal(cluster.value(status), "in progress")
    aborted.execute("ROLLBACK")
    cluster.wait_for(status, "aborted")
    equal(recorded(cluster), [3, 4])


def test_a_commit_without_rows_and_a_large_one(cluster):
    listener = listen(cluster.nodes[4])
    cluster.nodes[1].sql("NOTIFY news, '1'", "BEGIN; NOTIFY news, '2'; ROLLBACK",
                         "INSERT INTO item SELECT -g, g FROM generate_series(1, 60000) g; NOTIFY news, '3'",
                         "DELETE FROM item WHERE id = -1; COMMENT ON TABLE item IS 'DDL'; NOTIFY news, '4'")
    equal(received(listener, 3), [1, 3, 4])
    equal(recorded(cluster.nodes[5]), list(range(1, 60001)))


def test_records_survive_a_move_and_the_crash_of_a_leader(cluster):
    leader_of_rows = "SELECT min(leader) FROM aerolith.shards WHERE relation = 'item'::regclass"
    victim = cluster.nodes[cluster.value(leader_of_rows) - 1]
    others = [node for node in cluster.nodes if node is not victim]
    listener = listen(others[0])
    write(others, range(20))
    cluster.sql("ALTER TABLE item SPLIT AT VALUES (0), (1001)")
    write(others, range(20, 40))
    victim.kill()
    for node in others:
        node.wait_for("SELECT count(*) FROM item WHERE id > 0", 2)
    write(others, range(40, 60))
    equal(received(listener, 60), list(range(60)))
    victim.start()
    victim.wait_for("SELECT count(*) FROM item WHERE id > 0", 2)
    equal(recorded(victim), list(range(60)))


run_tests(start_cluster())

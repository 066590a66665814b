"""Tests a cluster with --commit-groups; see docs/internals/cross-group-commit.md."""
import contextlib
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import psycopg2

from point_statements import *  # its tests run first
from servers import HANG_TIMEOUT, WORK, Cluster, Node, equal, is_failover_error, run_tests, wait_until


def wait_for_balanced_leaders(cluster):
    """Waits for the leadership transfers that follow a start."""
    for node in cluster.nodes:
        node.wait_for("SELECT count(*) - count(leader), count(DISTINCT leader) FROM aerolith.raft_groups", [(0, 3)])


def test_scans_cross_the_groups(cluster):
    one, two, three = cluster.nodes
    one.sql("CREATE TABLE account AS SELECT n AS id, 100 AS balance FROM generate_series(1, 3000) n")
    wait_for_balanced_leaders(cluster)
    one.sql("ALTER TABLE account ADD PRIMARY KEY (id)", "ALTER TABLE account SPLIT AT VALUES (2), (5), (10), (1000)")
    equal(two.sql("SELECT id FROM account ORDER BY id DESC"), [(n,) for n in range(3000, 0, -1)])
    two.sql("DELETE FROM account WHERE id > 20")
    equal(three.sql("SELECT id FROM account ORDER BY id"), [(n,) for n in range(1, 21)])


def groups_of(node, relation):
    return [group for group, in node.sql(
        f"SELECT consensus_group FROM aerolith.shards WHERE relation::text ~ '{relation}$' ORDER BY start_key")]


def test_colocated_tables_and_indexes_share_groups(cluster):
    node = cluster.nodes[1]
    options = "PRIMARY KEY (tenant, id)) WITH (sharding = hash, hash_columns = 1"
    node.sql(f"CREATE TABLE invoice (tenant int, id int, {options}, shards = 3)")
    wait_until(lambda: sorted(groups_of(node, "invoice")) == [2, 3, 4], "a shard in each group")
    node.sql(f"CREATE TABLE line (tenant int, id int, {options}, colocated_with = invoice)")
    wait_until(lambda: groups_of(node, "line") == groups_of(node, "invoice"), "colocated shards")
    node.sql("CREATE INDEX line_id ON line (id)", "INSERT INTO line SELECT n % 10, n FROM generate_series(1, 100) n")
    wait_until(lambda: groups_of(node, "line_id") == groups_of(node, "line")[:1], "the index")
    equal(cluster.value("SELECT count(*) FROM line"), 100)
    node.sql("CREATE UNIQUE INDEX line_last ON line (tenant, id DESC)")
    for change, shards in ("SPLIT INTO 3", 3), ("SPLIT INTO 6", 6), ("MERGE INTO 2", 2):
        node.sql(f"ALTER TABLE invoice {change}")
        wait_until(lambda: groups_of(node, "line_last") == groups_of(node, "line"), f"the index after {change}")
        equal(len(groups_of(node, "line_last")), shards)
        equal(node.sql("SET enable_seqscan = off", "SELECT max(id) FROM line WHERE tenant = 3"), [(93,)])


def test_a_move_keeps_history_and_locks(cluster):
    one, two, three = cluster.nodes
    one.sql("DROP TABLE IF EXISTS item", "CREATE TABLE item (id int PRIMARY KEY, n int, filler text)",
            "INSERT INTO item SELECT n, 1, repeat('x', 500) FROM generate_series(1, 2000) n")
    reader = two.connect().cursor()
    reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
    one.sql("UPDATE item SET n = 2", "BEGIN; UPDATE item SET n = 3 WHERE id = 1500", "PREPARE TRANSACTION 'item'")
    three.sql("ALTER TABLE item SPLIT AT VALUES (2)")
    moves = "SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'shard move' AND state = 'running'"
    three.wait_for(moves)
    three.fails("55P03", "SELECT FROM item WHERE id = 1500 FOR UPDATE NOWAIT")
    three.sql("COMMIT PREPARED 'item'")
    three.wait_for(moves, False)
    reader.execute("SELECT sum(n) FROM item")
    equal(reader.fetchall(), [(2000,)])
    reader.execute("COMMIT")
    equal(two.value("SELECT sum(n) FROM item"), 4001)


def test_a_deadlock_of_row_and_advisory_locks_has_one_victim(cluster):
    first, second = (node.connect().cursor() for node in cluster.nodes[1:])
    first.execute("SET deadlock_timeout = 50; BEGIN; SELECT pg_advisory_xact_lock(1)")
    second.execute("BEGIN; SELECT FROM account WHERE id = 1 FOR UPDATE")
    states = []

    def finish(cursor, statement):
        try:
            cursor.execute(statement)
        except psycopg2.Error as error:
            states.append(error.pgcode)
        cursor.execute("ROLLBACK")

    waiter = threading.Thread(target=finish, args=(first, "SELECT FROM account WHERE id = 1 FOR UPDATE"))
    waiter.start()
    cluster.wait_for(f"SELECT cardinality(pg_blocking_pids({first.connection.get_backend_pid()}))", 1)
    finish(second, "SELECT pg_advisory_xact_lock(1)")
    waiter.join()
    equal(states, ["40P01"])


def test_a_slot_gets_whole_transactions(cluster):
    cluster.sql("SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
    cluster.nodes[1].sql("UPDATE account SET balance = 100")
    changes = cluster.nodes[2].sql("SELECT left(data, 5) FROM pg_logical_slot_get_changes('s', NULL, NULL)")
    equal(changes, [("BEGIN",)] + [("table",)] * 20 + [("COMMI",)])
    cluster.sql("SELECT pg_drop_replication_slot('s')")


def test_an_update_locks_only_the_row_that_it_changes(cluster):
    with contextlib.closing(cluster.nodes[1].connect()) as connection:
        connection.cursor().execute("""BEGIN; UPDATE account SET balance = 0 WHERE id = 1;
            UPDATE account SET balance = 0 WHERE id = 2 AND balance < 0; DELETE FROM account WHERE id = 21""")
        equal(cluster.sql("SELECT id FROM account WHERE id <= 2 FOR UPDATE SKIP LOCKED"), [(2,)])
        cluster.sql(f"SET lock_timeout = '{HANG_TIMEOUT}s'; BEGIN; INSERT INTO account VALUES (21, 0); ROLLBACK")
        connection.cursor().execute("ROLLBACK")


def test_a_transaction_without_writes_notices_lost_locks(cluster):
    leader = wait_until(lambda: cluster.value("SELECT leader FROM aerolith.shards ORDER BY consensus_group DESC LIMIT 1"))
    gateway, other = cluster.nodes[leader % 3], cluster.nodes[leader - 1]
    holder = gateway.connect().cursor()
    holder.execute("BEGIN; SELECT FROM account FOR UPDATE")
    gateway.process.send_signal(signal.SIGSTOP)
    other.wait_for("""WITH changed AS (UPDATE account SET balance = 100
        WHERE id IN (SELECT id FROM account FOR UPDATE SKIP LOCKED) RETURNING 1) SELECT count(*) > 0 FROM changed""")
    gateway.process.send_signal(signal.SIGCONT)
    try:
        holder.execute("COMMIT")
        raise AssertionError("the transaction has committed")
    except psycopg2.Error as error:
        equal(error.pgcode, "40001")
    # The next test needs all nodes, and all rows unlocked.
    gateway.wait_for("SELECT count(*) FROM (SELECT FROM account FOR UPDATE) rows", 20)


def test_a_shutdown_and_a_crash_keep_row_locks(cluster):
    for end in Node.stop, Node.kill:
        wait_for_balanced_leaders(cluster)
        number = wait_until(lambda: cluster.value("SELECT leader FROM aerolith.shards ORDER BY consensus_group DESC LIMIT 1"))
        leader, gateway, other = (cluster.nodes[(number + i) % 3] for i in (-1, 0, 1))
        holder = gateway.connect().cursor()
        holder.execute("BEGIN; SELECT FROM account FOR UPDATE")
        end(leader)
        equal(other.sql("SELECT id FROM account FOR UPDATE SKIP LOCKED"), [])
        holder.execute("UPDATE account SET balance = 100; COMMIT")
        leader.start()
        leader.wait_for("SELECT count(*) FROM (SELECT FROM account FOR UPDATE) rows", 20)


def test_a_queue_hands_out_each_task_once_while_a_leader_crashes(cluster):
    cluster.sql("CREATE TABLE task (id int PRIMARY KEY) WITH (sharding = 'hash', shards = 2)",
                "INSERT INTO task SELECT generate_series(1, 600)")
    wait_for_balanced_leaders(cluster)
    number = wait_until(lambda: cluster.value("SELECT leader FROM aerolith.shards ORDER BY consensus_group DESC LIMIT 1"))
    taken = []

    def work(node):
        cursor = node.connect().cursor()
        while True:
            cursor.execute("BEGIN; SELECT id FROM task ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED")
            ids = [row[0] for row in cursor]
            taken.extend(ids)
            cursor.execute("DELETE FROM task WHERE id = ANY (%s::int[]); COMMIT", [ids])
            if not ids:
                return

    with ThreadPoolExecutor(6) as pool:
        workers = [pool.submit(work, cluster.nodes[(number + i % 2) % 3]) for i in range(6)]
        wait_until(lambda: len(taken) >= 50, "the first tasks")
        cluster.nodes[number - 1].kill()
        for worker in workers:
            worker.result(HANG_TIMEOUT)
    equal(sorted(taken), list(range(1, 601)))
    cluster.nodes[number - 1].start()
    cluster.nodes[number - 1].wait_for("SELECT count(*) FROM task", 0)


def test_a_split_does_not_wait_for_a_locked_row(cluster):
    cluster.sql("CREATE TABLE held (id int PRIMARY KEY)", "INSERT INTO held VALUES (1), (2), (3)")
    holder = cluster.connect().cursor()
    holder.execute("BEGIN; SELECT FROM held FOR UPDATE")
    cluster.sql("ALTER TABLE held SPLIT AT VALUES (1), (2), (3)")
    holder.execute("COMMIT")
    cluster.sql("DROP TABLE held, task")


def test_transaction_id_snapshots_agree_with_the_rows(cluster):
    wait_for_balanced_leaders(cluster)
    cluster.sql("CREATE TABLE outbox (id xid8)")
    committer, aborter, reader = (node.connect().cursor() for node in cluster.nodes)
    ids = []
    for writer in committer, aborter:
        writer.execute("BEGIN; INSERT INTO outbox VALUES (pg_current_xact_id()) RETURNING id")
        ids += writer.fetchone()
    query = f"""SELECT pg_xact_status(id), pg_visible_in_snapshot(id, pg_current_snapshot()), id IN (TABLE outbox)
                FROM unnest(ARRAY{ids}::xid8[]) id"""
    reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; " + query)
    equal(reader.fetchall(), [("in progress", False, False)] * 2)
    aborter.execute("ROLLBACK")
    committer.execute("COMMIT")
    equal(cluster.nodes[2].sql(query), [("committed", True, True), ("aborted", True, False)])
    reader.execute(query)
    equal(reader.fetchall(), [("committed", False, False), ("aborted", False, False)])
    reader.execute("COMMIT")


def test_a_prepared_transaction_keeps_its_locks_and_reads_across_a_restart(cluster):
    one, two, three = cluster.nodes
    free = "SELECT min(id) FROM (SELECT id FROM account FOR UPDATE SKIP LOCKED) rows"
    overwrite = "BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE account SET balance = 100 WHERE id = 20; COMMIT"
    one.sql("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT balance FROM account WHERE id = 20",
            "UPDATE account SET balance = balance + 2 * id - 7 WHERE id <= 6", "PREPARE TRANSACTION 'a'")
    two.sql("BEGIN; DELETE FROM account WHERE id BETWEEN 7 AND 12", "PREPARE TRANSACTION 'b'")
    cluster.kill()
    for node in cluster.nodes:
        node.start(wait=False)
    for node in cluster.nodes:
        node.wait_for("SELECT min(balance) FROM account", 100)
    wait_for_balanced_leaders(cluster)
    equal(three.value(free), 13)
    three.fails("40001", overwrite)
    equal(three.value("ROLLBACK PREPARED 'b'", free), 7)
    equal(two.value("COMMIT PREPARED 'a'", free), 1)
    one.sql(overwrite)
    equal(one.sql("SELECT min(balance), count(*) FROM account"), [(95, 20)])


def test_column_segments_show_the_commits_of_all_groups(cluster):
    writer, reader, _ = cluster.nodes
    writer.sql("CREATE TABLE sale (id int PRIMARY KEY, amount int) WITH (segments = on, sharding = hash, shards = 3)",
               "INSERT INTO sale SELECT n, 0 FROM generate_series(1, 2000) n")
    for round in range(1, 11):
        writer.sql("UPDATE sale SET amount = amount + 1 WHERE id <= 10")
        equal(reader.value("SELECT sum(amount) FROM sale"), 10 * round)
    reader.wait_for("SELECT sum(amount) FROM sale; SELECT sum(scans) > 0 FROM aerolith.segments")


def test_the_archive_restores_each_point_in_time(cluster):
    place, writer, states = f"'file://{WORK}/backups'", cluster.nodes[1], {}
    writer.sql("CREATE TABLE event (id serial PRIMARY KEY, n int)")
    for node in cluster.nodes:
        node.sql("ALTER SYSTEM SET aerolith.archive_interval = '100ms'", "ALTER SYSTEM SET aerolith.backup_busy_share = 100",
                 f"ALTER SYSTEM SET aerolith.backup_to = {place}", "SELECT pg_reload_conf()")
    cluster.wait_for("SELECT count(DISTINCT name) FROM aerolith.node_metrics WHERE name IN ('backup_age', 'archive_age')", 2)

    def verifies(options=""):
        with contextlib.suppress(psycopg2.Error):
            return writer.sql(f"VERIFY BACKUP IN {place} {options}")

    wait_until(verifies, "the first backup")
    for step in range(4):
        writer.sql(f"""INSERT INTO event (n) SELECT generate_series(1, 50); UPDATE event SET n = n + 1;
                       DELETE FROM event WHERE id % 5 = {step}""", f"ALTER TABLE event SPLIT AT VALUES ({50 * step + 20})")
        moment = writer.value("SELECT (now() + '2 ms')::text")
        writer.wait_for(f"SELECT now() - interval '2 ms' > '{moment}'")
        states[moment] = writer.sql("SELECT * FROM event ORDER BY id")

    wait_until(lambda: verifies(f"WITH (until = '{moment}')"), "the archive")
    for number, (moment, rows) in enumerate(states.items()):
        writer.sql(f"RESTORE TABLE event AS event{number} FROM {place} WITH (until = '{moment}')")
        equal(writer.sql(f"SELECT * FROM event{number} ORDER BY id"), rows)


def test_transfers_are_atomic_while_nodes_crash(cluster):
    sums, stopped = [], threading.Event()

    def transfer(node, account):
        while not stopped.wait(0.01):
            account = account % 19 + 1
            try:
                sums.append(node.value(f"""UPDATE account SET balance = balance - 1 WHERE id = {account};
                                           UPDATE account SET balance = balance + 1 WHERE id = {account + 1};
                                           {'NOTIFY moved' * (account % 4 == 0)}""", "SELECT sum(balance) FROM account"))
            except psycopg2.Error as error:
                if not is_failover_error(error):
                    sums.append(error)
                stopped.wait(0.05)

    clients = [threading.Thread(target=transfer, args=(node, i), daemon=True) for i, node in enumerate(cluster.nodes)]
    for client in clients:
        client.start()
    for node in cluster.nodes:
        for step in node.kill, node.start:
            goal = len(sums) + 15
            wait_until(lambda: len(sums) >= goal, "more transfers")
            step()
    stopped.set()
    for client in clients:
        client.join()
    equal(set(sums), {2000})


run_tests(Cluster(3, "--commit-groups=3"))

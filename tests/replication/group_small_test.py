"""Tests commit groups with one or two replicas: rollbacks, moves, witnesses, and nodes that are down or lost."""
import contextlib
import signal

import psycopg2.errors

from servers import Cluster, Node, equal, is_failover_error, run_tests, wait_until


def retry(node, *statements):
    """Returns the rows of idempotent statements. Repeats them after a failover, and while a node is not ready."""

    def attempt():
        try:
            return [node.sql(*statements)]
        except psycopg2.Error as error:
            if not is_failover_error(error) and error.pgcode != "55000":
                raise

    return wait_until(attempt, statements[0])[0]


def end_prepared(cluster, outcome, name):
    """Ends a prepared transaction. An attempt whose outcome is unknown may already have done so."""
    assert retry(cluster, f"SELECT 1 FROM pg_prepared_xacts WHERE gid = '{name}'")
    with contextlib.suppress(psycopg2.errors.UndefinedObject):
        retry(cluster, f"{outcome} PREPARED '{name}'")


def places(table):
    return f"SELECT DISTINCT node, state FROM aerolith.row_places WHERE relation = '{table}'::regclass ORDER BY 1"


def wait_for_nodes(cluster, table, *numbers):
    cluster.wait_for(places(table), [(number, "complete") for number in sorted(numbers)])


def shard_of(cluster, table):
    """Returns the shard and the group of the table's first rows."""
    return retry(cluster, f"""SELECT shard_id, consensus_group FROM aerolith.shards s, aerolith.row_places p
        WHERE p.relation = '{table}'::regclass AND p.start_key >= s.start_key AND p.start_key < s.end_key""")[0]


def create(cluster, table, options):
    retry(cluster, f"CREATE TABLE IF NOT EXISTS {table} (id int PRIMARY KEY, n int) WITH ({options})",
          f"INSERT INTO {table} SELECT generate_series(1, 10), 0 ON CONFLICT DO NOTHING")


def test_a_starting_node_ignores_a_broken_pipe(_):
    node = Node(start=False)
    node.start(wait=False)
    while node.process.poll() is None and not node.log.stat().st_size:
        pass  # The signal must arrive before the node listens, so this loop does not sleep.
    node.process.send_signal(signal.SIGPIPE)
    wait_until(node.answers)
    node.kill()


def test_a_rollback_undoes_the_options(cluster):
    for number in 2, 3, 4:
        retry(cluster, f"ALTER NODE {number} SET (disk = 'ssd', rack = 'r{number}')")
    create(cluster, "single", "replicas = 1, placement = 'rack=r4'")
    retry(cluster, "BEGIN", "SAVEPOINT s", "ALTER TABLE single RESET (replicas, placement)", "ROLLBACK TO s", "COMMIT")
    retry(cluster, "BEGIN", "ALTER TABLE single SET (placement = 'rack=r2')",
          "CREATE TABLE never () WITH (replicas = 1, placement = 'rack=r4')", "ROLLBACK")
    cluster.wait_for("SELECT DISTINCT relation::text, placement, node FROM aerolith.row_places", [("single", "rack=r4", 4)])


def test_two_replicas_move_and_survive_the_loss_of_their_leader(cluster):
    create(cluster, "pair", "replicas = 2, placement = 'disk=ssd'")
    cluster.wait_for(f"SELECT count(*) = 2 AND bool_and(state = 'complete') FROM ({places('pair')}) t")
    (first, _), (second, _) = retry(cluster, places("pair"))
    third, = {2, 3, 4} - {first, second}
    shard, _ = shard_of(cluster, "pair")
    assert "witness" in cluster.fails("55000", f"ALTER SHARD {shard} LEADER TO NODE {third}")
    cluster.fails("55000", f"ALTER SHARD {shard} MOVE REPLICA FROM NODE {first} TO NODE 1")
    retry(cluster, f"ALTER SHARD {shard} MOVE REPLICA FROM NODE {first} TO NODE {third}")
    wait_for_nodes(cluster, "pair", second, third)

    # Of the running nodes, only the witness has the last commit.
    retry(cluster, f"ALTER SHARD {shard_of(cluster, 'pair')[0]} LEADER TO NODE {second}")
    cluster.nodes[third - 1].kill()
    retry(cluster, "UPDATE pair SET n = 1")
    cluster.nodes[second - 1].kill()
    cluster.nodes[third - 1].start()
    equal(retry(cluster.nodes[first - 1], "SELECT sum(n) FROM pair"), [(10,)])
    cluster.nodes[second - 1].start()


def test_prepared_transactions_end_while_the_group_of_their_locks_is_down(cluster):
    create(cluster, "plain", "replicas = 0")
    retry(cluster, "BEGIN", "UPDATE single SET n = 1 WHERE id = 1", "PREPARE TRANSACTION 'writes'")
    retry(cluster, "BEGIN", "UPDATE plain SET n = 7", "SELECT FROM single WHERE id = 2 FOR UPDATE",
          "PREPARE TRANSACTION 'locks'")
    retry(cluster, "BEGIN", "SELECT FROM single WHERE id = 3 FOR UPDATE", "PREPARE TRANSACTION 'stays'")
    cluster.nodes[3].kill()
    # This statement makes the leader check the groups, which saves a timeout below.
    create(cluster, "movable", "replicas = 1, placement = 'disk=ssd'")
    end_prepared(cluster, "ROLLBACK", "writes")
    end_prepared(cluster, "COMMIT", "locks")
    equal(retry(cluster, "SELECT DISTINCT n FROM plain"), [(7,)])
    move = f"ALTER SHARD {shard_of(cluster, 'movable')[0]} MOVE REPLICA FROM NODE {retry(cluster, places('movable'))[0][0]}"
    cluster.fails("55000", move + " TO NODE 4")
    cluster.nodes[3].start()
    cluster.wait_for("SELECT id, n FROM single WHERE id <= 3 ORDER BY id FOR UPDATE SKIP LOCKED", [(1, 0), (2, 0)])


def test_other_work_continues_without_the_only_replica(cluster):
    # A group is moving to node 4, which usually fails before a plan has recorded it as the voter. The other nodes must
    # have seen the move; see "Groups that are down" in docs/internals/group-placement.md for that limit.
    for node in cluster.nodes[:3]:
        node.wait_for("""SELECT count(*) >= 2 FROM (SELECT FROM aerolith.replicas WHERE role IN ('voter', 'witness')
            GROUP BY consensus_group HAVING bool_and(node = 4)) t""")
    cluster.nodes[3].kill()
    retry(cluster, "BEGIN", "UPDATE plain SET n = 1", "SELECT FROM pair FOR UPDATE", "PREPARE TRANSACTION 'p'")
    end_prepared(cluster.nodes[1], "COMMIT", "p")
    retry(cluster, "UPDATE pair SET n = 2", "VACUUM plain")
    create(cluster, "later", "replicas = 1, placement = 'disk=ssd', sharding = hash, shards = 3")
    assert "commit group" in cluster.fails("57P03", "TABLE single")
    wait_for_nodes(cluster, "single", 4)
    cluster.wait_for("""SELECT bool_or(name = 'commit_groups_down' AND value > 0)
                           AND bool_or(name = 'commit_group_up' AND value = 0)
                           AND bool_or(name = 'resolved_lag' AND value > 2e6) FROM aerolith.node_metrics""")


def test_a_lost_node_is_removed_once_its_table_is_truncated(cluster):
    cluster.fails("55000", "ALTER NODE 4 REMOVE")
    end_prepared(cluster, "ROLLBACK", "stays")
    retry(cluster, "ALTER NODE 3 SET (rack = 'r4')", "TRUNCATE single")
    retry(cluster, "ALTER NODE 4 REMOVE")
    cluster.wait_for("SELECT count(*) FROM aerolith.nodes", 3)
    wait_for_nodes(cluster, "single", 3)
    wait_for_nodes(cluster, "pair", 2, 3)
    equal(retry(cluster, "SELECT (SELECT count(*) FROM single), sum(n) FROM pair"), [(0, 20)])


run_tests(Cluster(4, "--commit-groups=1", timeout_scale=2))

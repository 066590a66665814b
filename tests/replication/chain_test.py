"""Replicates pgbench from PostgreSQL through a cluster to another PostgreSQL, while nodes die and shards move.

AEROLITH_CHAIN_NODES and AEROLITH_CHAIN_KILLS set the size of the test, and AEROLITH_SEED selects the faults.
"""

import os
import random
import subprocess

import psycopg2

from background import BackgroundClient
from servers import PG_BIN, Cluster, Postgres, equal, is_failover_error, run, run_tests, spawn, wait_until

NODES = int(os.environ.get("AEROLITH_CHAIN_NODES", 3))
KILLS = int(os.environ.get("AEROLITH_CHAIN_KILLS", 3))
SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
TABLES = [f"pgbench_{name}" for name in ("accounts", "tellers", "branches", "history")]
ACCOUNTS = 2000

# pgbench's own transaction, for fewer accounts. The history has no key, so a repeated transaction changes its sum.
TRANSACTION = rf"""
\set aid random(1, {ACCOUNTS})
\set tid random(1, 10)
\set bid random(1, 4)
\set delta random(1, 5000)
BEGIN;
UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :aid;
UPDATE pgbench_tellers SET tbalance = tbalance + :delta WHERE tid = :tid;
UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = :bid;
INSERT INTO pgbench_history VALUES (:tid, :bid, :aid, :delta, now());
COMMIT;
"""
BALANCES = """SELECT (SELECT sum(abalance) FROM pgbench_accounts), (SELECT sum(tbalance) FROM pgbench_tellers),
                     (SELECT sum(bbalance) FROM pgbench_branches), (SELECT coalesce(sum(delta), 0) FROM pgbench_history)"""


def create_tables(upstream, cluster, downstream):
    for database in upstream, cluster, downstream:
        run(PG_BIN / "pgbench", "--initialize", "--init-steps=tp", database.conninfo)
    upstream.sql(f"INSERT INTO pgbench_accounts SELECT generate_series(1, {ACCOUNTS}), 1, 0",
                 "INSERT INTO pgbench_tellers SELECT generate_series(1, 10), 1, 0",
                 "INSERT INTO pgbench_branches SELECT generate_series(1, 4), 0")
    cluster.sql(f"ALTER TABLE pgbench_accounts SET (replicas = {min(3, NODES - 1)})",
                f"ALTER TABLE pgbench_accounts SPLIT AT VALUES ({ACCOUNTS // 3}), ({ACCOUNTS * 2 // 3})",
                "ALTER TABLE pgbench_tellers SPLIT AT VALUES (5)")


def subscribe(subscriber, publisher):
    publisher.sql("CREATE PUBLICATION chain FOR ALL TABLES")
    subscriber.sql(f"CREATE SUBSCRIPTION chain CONNECTION '{publisher.conninfo}' PUBLICATION chain")
    subscriber.wait_for("SELECT count(*) FROM pg_subscription_rel WHERE srsubstate = 'r'", len(TABLES))


def balance_reader(databases, is_expected):
    """Returns a client that checks at each read that the four sums are equal, and that they never decrease."""
    latest, choices = 0, random.Random(SEED)

    def read():
        nonlocal latest
        sums = choices.choice(databases).sql(BALANCES)[0]
        assert len(set(sums)) == 1 and sums[0] >= latest, f"read the balances {sums} after {latest}"
        latest = sums[0]

    return BackgroundClient(read, is_expected)


def start_shard_move(cluster, choices):
    """Tries to move a random replica of the accounts, and returns whether the cluster accepted the move."""
    try:
        moves = cluster.sql("""
            WITH replicas AS (
                SELECT shard_id, node FROM aerolith.shards s JOIN aerolith.row_places p USING (relation, start_key)
                WHERE relation = 'pgbench_accounts'::regclass AND p.state <> 'leaving')
            SELECT format('ALTER SHARD %s MOVE REPLICA FROM NODE %s TO NODE %s', shard_id, r.node, n.node)
            FROM replicas r, aerolith.nodes n WHERE (shard_id, n.node) NOT IN (TABLE replicas) ORDER BY 1""")
        if not moves:
            return False
        cluster.sql(*choices.choice(moves))
    except psycopg2.Error as error:
        if error.pgcode != "55000" and not is_failover_error(error):
            raise
        return False
    return True


def await_new_transaction(upstream, downstream):
    count = upstream.value("SELECT count(*) FROM pgbench_history")
    downstream.wait_for(f"SELECT count(*) > {count} FROM pgbench_history")


def test_chain(upstream, cluster, downstream):
    print(f"AEROLITH_SEED={SEED}")
    choices = random.Random(SEED)
    create_tables(upstream, cluster, downstream)
    rate = 300 if os.environ.get("AEROLITH_FULL_LOAD") else 30
    pgbench = spawn(PG_BIN / "pgbench", "-n", "-f-", "-c4", "-T86400", f"-R{rate}", f"--random-seed={SEED}",
                    upstream.conninfo, stdin=subprocess.PIPE)
    with pgbench.stdin:
        pgbench.stdin.write(TRANSACTION)
    subscribe(cluster, upstream)
    subscribe(downstream, cluster)

    with balance_reader(cluster.nodes, is_failover_error) as middle, balance_reader([downstream], lambda _: False) as end:
        for kill in range(KILLS):
            wait_until(lambda: start_shard_move(cluster, choices), "a shard move")
            victim = cluster.leader() if kill % 2 == 0 else choices.choice(cluster.nodes)
            victim.kill()
            # With three nodes, the moving shards have two replicas, and may need the victim.
            if NODES > 3:
                await_new_transaction(upstream, downstream)
            victim.start()
            await_new_transaction(upstream, downstream)
            middle.await_success()
            end.await_success()
            for node in cluster.nodes:
                wait_until(node.answers)
        equal(pgbench.poll(), None)
        pgbench.kill()
        upstream.wait_for("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pgbench'", 0)
        for table in TABLES:
            checksum = f"SELECT count(*), md5(string_agg(t::text, '' ORDER BY t::text)) FROM {table} t"
            for database in *cluster.nodes, downstream:
                database.wait_for(checksum, upstream.sql(checksum))
    print(f"{NODES} nodes, {KILLS} kills and shard moves, {upstream.value('SELECT count(*) FROM pgbench_history')} transactions,",
          f"{middle.successes} reads of the cluster, {end.successes} reads downstream")


run_tests(Postgres(), Cluster(NODES), Postgres())

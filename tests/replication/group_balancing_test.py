"""Tests that a plain table on six nodes gets three copies, and that tables spread by load and by size."""
import random
import time

from servers import Cluster, equal, run_tests, wait_until

PLACES = """SELECT count(DISTINCT node), count(*) = 3 * count(DISTINCT start_key) AND bool_and(state = 'complete')
    FROM aerolith.row_places WHERE relation = 'item'::regclass"""


def test_a_plain_table_has_three_copies(cluster):
    cluster.wait_for("""SELECT count(*), count(DISTINCT node), bool_and(role = 'voter') FROM aerolith.replicas
        WHERE consensus_group > 1""", [(6, 6, True)])
    cluster.sql("CREATE TABLE item (id int PRIMARY KEY, n int)", "INSERT INTO item SELECT generate_series(1, 1000), 0")
    cluster.wait_for(PLACES, [(3, True)])


def test_a_busy_table_spreads_over_the_groups(cluster):
    updates = 0

    def has_spread():
        nonlocal updates
        cluster.sql(f"UPDATE item SET n = n + 1 WHERE id IN {tuple(random.sample(range(1, 1001), 50))}")
        updates += 50
        time.sleep(0.2)  # limits the load
        return cluster.sql(PLACES) == [(6, True)]

    wait_until(has_spread, "a split and a move")
    cluster.wait_for("SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'shard split' AND target ~ 'writes'")
    cluster.wait_for("SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'shard move' AND state = 'done'")
    for node in cluster.nodes:
        equal(node.sql("SELECT count(*), sum(n) FROM item"), [(1000, updates)])


def test_follower_reads_obey_the_maximum_staleness(cluster):
    for value, node in enumerate(cluster.nodes):
        reader = node.connect().cursor()
        reader.execute("SET read_from = follower; SET aerolith.max_follower_staleness = 0")
        cluster.sql(f"UPDATE item SET n = {value}")
        reader.execute("SELECT DISTINCT n FROM item")
        equal(reader.fetchall(), [(value,)])


def test_a_table_that_is_only_read_spreads_too(cluster):
    cluster.sql("DROP TABLE item", "CREATE TABLE item (id int PRIMARY KEY)", "INSERT INTO item SELECT generate_series(1, 20)")
    cluster.wait_for(PLACES, [(3, True)])
    stores = cluster.value("SELECT array_agg(node) FROM aerolith.row_places WHERE relation = 'item'::regclass")
    reader = next(node for number, node in enumerate(cluster.nodes, 1) if number not in stores)

    def has_spread():
        reader.sql("SET enable_seqscan = off", *(f"SELECT FROM item WHERE id = {key}" for key in range(1, 21)))
        time.sleep(0.1)  # limits the load
        return cluster.sql(PLACES) == [(6, True)]

    wait_until(has_spread, "a split and a move")


def test_many_small_tables_spread_by_size(cluster):
    cluster.sql("DROP TABLE item", """DO $$ BEGIN FOR i IN 1..40 LOOP
        EXECUTE format('CREATE TABLE small%s AS SELECT n, md5(random()::text) FROM generate_series(1, 1500) n', i);
        END LOOP; END $$""")
    cluster.wait_for("""SELECT count(*) = 2 AND min(tables) >= 15 AND sum(tables) = 40 FROM (SELECT count(*) AS tables
        FROM aerolith.relation_groups WHERE relation::text ~ '^small' GROUP BY consensus_group) AS each""")
    everything = " UNION ALL ".join(f"TABLE small{i}" for i in range(1, 41))
    equal(cluster.nodes[-1].value(f"SELECT count(*) FROM ({everything}) AS rows"), 60000)


run_tests(Cluster(6, "--shard-writes=10"))

"""Tests that the nodes that join a cluster of plain tables get their share of the rows and of the leaderships."""
from servers import Cluster, equal, run_tests, wait_until

TABLES, ROWS, SHARD_SIZE = 200, 300, "--shard-size=64MB"
BYTES = """SELECT sum(bytes) FROM aerolith.shards JOIN aerolith.group_health USING (consensus_group), unnest(voters) node
    WHERE consensus_group > 1 GROUP BY node"""
LEADERSHIPS = "SELECT count(*) FROM aerolith.group_health WHERE consensus_group > 1 AND state = 'healthy' GROUP BY leader"
MOVING = "SELECT count(*) FROM aerolith.row_places WHERE state <> 'complete'"


def test_three_nodes_grow_to_nine(cluster):
    for table in range(TABLES):
        cluster.sql(f"CREATE TABLE t{table} (id int PRIMARY KEY, v text UNIQUE)",
                    f"INSERT INTO t{table} SELECT n, md5(random()::text) FROM generate_series(1, {ROWS}) n")
    for _ in range(6):
        cluster.add_node("--timeout-scale=5", SHARD_SIZE)
    shares = {}

    def are_even():  # Each of the nine nodes is within a quarter of the mean.
        for query in BYTES, LEADERSHIPS:
            values = shares[query] = [int(value) for value, in cluster.sql(query)]
            if len(values) < 9 or not all(3 * sum(values) < 4 * 9 * value < 5 * sum(values) for value in values):
                return False
        return cluster.value(MOVING) == 0

    wait_until(are_even, lambda: f"even shares, not {list(shares.values())}")
    print("bytes and leaderships by node:", *shares.values())
    total = " + ".join(f"(SELECT count(*) FROM t{table})" for table in range(TABLES))
    equal(cluster.nodes[-1].value(f"SELECT {total}"), TABLES * ROWS)


run_tests(Cluster(3, SHARD_SIZE))

"""Tests the options `replicas` and `placement` with commit groups, and groups that follow the number of nodes."""
import contextlib
import os

import psycopg2

from servers import Cluster, equal, is_failover_error, run_tests, wait_until

OPTIONS = "--timeout-scale=5", "--commit-groups=1"
ROWS = "SELECT id, name, md5(photo) FROM person ORDER BY name"


def retry(node, statement):
    """Returns the rows of an idempotent statement. Repeats it after a failover, and while a node is not ready."""

    def attempt():
        try:
            return [node.sql(statement)]
        except psycopg2.Error as error:
            if not is_failover_error(error) and error.pgcode != "55000":
                raise

    return wait_until(attempt, statement)[0]


def wait_for_nodes(node, pattern, *numbers):
    """Waits until the relations whose names match have complete copies on exactly these nodes."""
    node.wait_for(f"SELECT DISTINCT node, state FROM aerolith.row_places WHERE relation::text ~ '{pattern}' ORDER BY 1",
                  [(number, "complete") for number in numbers])


def nodes_with(cluster, value):
    """Returns the nodes that have the bytes in any file, including their logs."""
    found = set()
    for number, node in enumerate(cluster.nodes, 1):
        for folder, _, names in os.walk(node.data):
            for name in names:
                with contextlib.suppress(OSError), open(f"{folder}/{name}", "rb") as file:
                    found |= {number} if value in file.read() else set()
    return found


def insert_person(node, key):
    """Returns bytes of the row's indexed column and of its large value."""
    name, photo = os.urandom(8).hex(), os.urandom(100_000)
    retry(node, f"INSERT INTO person VALUES ({key}, '{name}', '\\x{photo.hex()}') ON CONFLICT DO NOTHING")
    return [name.encode(), photo[50_000:50_012]]


def test_rows_indexes_and_large_values_reach_no_other_node(cluster):
    cluster.sql(*(f"ALTER NODE {number} SET (region = 'eu')" for number in (2, 3)))
    cluster.fails("55000", "CREATE TABLE person () WITH (replicas = 3, placement = 'region=eu')")
    cluster.sql("ALTER NODE 4 SET (region = 'eu')")
    retry(cluster, """CREATE TABLE IF NOT EXISTS person (id int PRIMARY KEY, name text, photo bytea)
        WITH (placement = 'region=eu')""")
    values = insert_person(cluster, 1)
    for statement in ["CREATE INDEX ON person (name)", "ALTER TABLE person ALTER id TYPE bigint",
                      "ALTER TABLE person SPLIT AT VALUES (2)"]:
        retry(cluster, statement)
    for value in values + insert_person(cluster, 2):
        wait_until(lambda: nodes_with(cluster, value) >= {2, 3, 4}, "three copies")
        assert 1 not in nodes_with(cluster, value)
    wait_for_nodes(cluster, "person", 2, 3, 4)


def test_ledger_history_has_the_placement(cluster):
    retry(cluster, """CREATE TABLE IF NOT EXISTS entry (id int PRIMARY KEY)
        WITH (ledger = 'updatable', placement = 'region=eu')""")
    for statement in ["INSERT INTO entry VALUES (1) ON CONFLICT DO NOTHING", "DELETE FROM entry",
                      "SELECT aerolith.ledger_checkpoint()"]:
        retry(cluster, statement)
    cluster.wait_for("SELECT node FROM aerolith.row_places WHERE start_key::text LIKE '_xdffffff0%' ORDER BY 1",
                     [(2,), (3,), (4,)])
    equal(retry(cluster, "SELECT id FROM entry FOR SYSTEM_TIME ALL"), [(1,)])
    retry(cluster, "SELECT aerolith.scrub()")
    equal(retry(cluster, "SELECT * FROM aerolith.digests WHERE NOT agrees"), [])


def test_rows_follow_the_options_and_the_labels(cluster):
    rows = retry(cluster, ROWS)
    for number in 1, 2, 3:
        retry(cluster, f"ALTER NODE {number} SET (disk = 'ssd')")
    retry(cluster, "ALTER TABLE person SET (placement = 'disk=ssd', replicas = 3)")
    cluster.nodes[1].kill()
    cluster.nodes[1].start()
    wait_for_nodes(cluster, "person", 1, 2, 3)
    retry(cluster, "ALTER NODE 3 SET (disk = 'hdd')")
    retry(cluster, "ALTER NODE 4 SET (disk = 'ssd')")
    wait_for_nodes(cluster, "person", 1, 2, 4)
    equal(retry(cluster.nodes[2], ROWS), rows)
    retry(cluster, "ALTER TABLE person RESET (placement, replicas)")
    wait_for_nodes(cluster, "person")
    equal(retry(cluster, ROWS), rows)


def test_a_reference_table_is_read_locally_and_never_stale(cluster):
    retry(cluster, "CREATE TABLE IF NOT EXISTS rate (id int PRIMARY KEY, n int UNIQUE) WITH (replicas = 'all')")
    cluster.fails("22023", "ALTER TABLE rate SET (placement = 'region=eu')")
    equal(cluster.value("SELECT reloptions FROM pg_class WHERE relname = 'rate'"), ["replicas=all"])
    retry(cluster, "INSERT INTO rate VALUES (1, 0) ON CONFLICT DO NOTHING")
    wait_for_nodes(cluster, "rate", 1, 2, 3, 4)
    leader = cluster.leader()
    writer = leader.connect().cursor()
    readers = [node.connect().cursor() for node in cluster.nodes if node is not leader]
    queries = ["SELECT n FROM rate WHERE id = 1", "SELECT max(n) FROM rate", "SELECT n FROM rate WHERE id IN (1, 2)"]

    def is_local(reader, query):
        reader.execute(f"EXPLAIN ANALYZE {query}")
        return "Round Trips" not in str(reader.fetchall())

    def check(n, *statements):
        for statement in statements:
            writer.execute(statement)
        for reader in readers:
            reader.execute(queries[n % 3])
            equal(reader.fetchall(), [(n,)])

    for n in range(1, 13):
        for reader in readers:
            wait_until(lambda: is_local(reader, queries[n % 3]), "a local read")
        update = f"UPDATE rate SET n = {n}"
        check(n, *([update], [f"BEGIN; {update}; PREPARE TRANSACTION 'rate'", "COMMIT PREPARED 'rate'"])[n % 2])
    writer.execute("""SET aerolith.default_placement = 'region=none'; CREATE TABLE unit () WITH (replicas = 'all');
                      RESET aerolith.default_placement; DROP TABLE unit; CREATE TABLE visit ()""")
    for count in range(1, 6):
        wait_until(lambda: is_local(readers[0], queries[0]), "a local read")
        for statement in "INSERT INTO visit DEFAULT VALUES", "SET read_from = local", "SELECT count(*) FROM visit":
            readers[0].execute(statement)
        equal(readers[0].fetchall(), [(count,)])
        readers[0].execute("RESET read_from")
    writer.execute("DROP TABLE visit")
    for replicas, nodes in ("3", 3), ("'all'", 4):
        writer.execute(f"ALTER TABLE rate SET (replicas = {replicas})")

        def has_moved():
            nonlocal n
            check(n := n + 1, f"UPDATE rate SET n = {n}")
            return cluster.sql("SELECT state FROM aerolith.row_places WHERE relation = 'rate'::regclass") == [("complete",)] * nodes

        wait_until(has_moved, "the move")


def test_a_sixth_node_adds_a_group_and_its_removal_drains_it(cluster):
    groups = "SELECT DISTINCT consensus_group FROM aerolith.shards WHERE relation = 'item'::regclass"
    retry(cluster, "CREATE TABLE IF NOT EXISTS item (id int PRIMARY KEY, n int) WITH (sharding = hash, shards = 4)")
    retry(cluster, "INSERT INTO item SELECT generate_series(1, 100), 1 ON CONFLICT DO NOTHING")
    for _ in range(2):
        cluster.add_node(*OPTIONS)
    cluster.wait_for(f"""SELECT count(DISTINCT consensus_group), count(*), count(DISTINCT node) FROM aerolith.replicas
        WHERE role = 'voter' AND consensus_group IN ({groups})""", [(2, 6, 6)])
    retry(cluster.nodes[5], "UPDATE item SET n = 2")
    wait_for_nodes(cluster, "rate", 1, 2, 3, 4, 5, 6)

    def is_removed():
        with contextlib.suppress(psycopg2.Error):
            cluster.sql("ALTER NODE 6 REMOVE")
        return not retry(cluster, "SELECT 1 FROM aerolith.nodes WHERE node = 6")

    wait_until(is_removed, "the removal of node 6")
    cluster.wait_for(groups, [(2,)])
    wait_for_nodes(cluster, "rate", 1, 2, 3, 4, 5)
    equal(retry(cluster, "SELECT count(*), sum(n) FROM item"), [(100, 200)])


run_tests(Cluster(4, OPTIONS[1]))
